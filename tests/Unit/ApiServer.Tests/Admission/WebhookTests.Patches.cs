using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Objects.Protections;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>The patches of mutating webhooks.</summary>
public sealed partial class WebhookTests
{
    [Fact]
    public async Task Patches_apply_in_order_and_an_earlier_webhook_sees_later_changes_if_it_wants()
    {
        _answer = (path, request) => Patch($$"""
            [{"op":"add","path":"/data/{{path[1..]}}","value":"{{request["object"]!["data"]!.AsObject().Count}}"},
             {"op":"add","path":"/unknown","value":1}]
            """);
        Register("mutating", "a", ""","reinvocationPolicy":"IfNeeded" """);
        Register("mutating", "b");
        var write = Write();
        await new AdmissionGate([Mutating()], []).MutateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default);
        Assert.Equal("""{"k":"v","a":"3","b":"2"}""", write.Object!.Document["data"]!.ToJsonString());
        Assert.False(write.Object.Document.ContainsKey("unknown"));
        Assert.Equal(3, _hook.Requests.Count);
    }

    [Fact]
    public async Task A_second_call_can_remove_a_default()
    {
        _answer = (_, _) => Patch("""[{"op":"remove","path":"/spec/tolerations"}]""");
        Register("mutating", "a", ""","reinvocationPolicy":"IfNeeded" """, rule: Everything);
        var write = Requests.Write(_objects, "pods", """{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{}}""");
        var gate = new AdmissionGate([new DefaultTolerationSeconds(), Mutating()], []);

        await gate.MutateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default);

        Assert.Null(write.Object!.Document["spec"]!["tolerations"]);
        Assert.Equal(2, _hook.Requests.Count);
    }

    [Fact]
    public async Task A_second_call_cannot_set_a_priority_that_the_pod_has_no_class_for()
    {
        _answer = (_, _) => Patch(_hook.Requests.Count == 1
            ? """[{"op":"remove","path":"/spec/priority"}]"""
            : """[{"op":"replace","path":"/spec/priority","value":2000001000}]""");
        Register("mutating", "a", ""","reinvocationPolicy":"IfNeeded" """, rule: Everything);
        var write = Requests.Write(_objects, "pods", """{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{}}""");
        var gate = new AdmissionGate([new PriorityPlugin(), Mutating()], []);

        var failure = await Assert.ThrowsAsync<StatusException>(
            () => gate.MutateAsync(write.Context, AdmissionOperation.Create, write.Object, null, default).AsTask());

        Assert.Contains("priority (2000001000) must not be provided", failure.Message, StringComparison.Ordinal);
        Assert.Equal(2, _hook.Requests.Count);
    }

    [Theory]
    [InlineData("""[{"op":"replace","path":"/metadata/namespace","value":"kube-system"}]""", "metadata.namespace must not change")]
    [InlineData("""[{"op":"add","path":"/data","value":[]}]""", "returned an invalid patch")]
    [InlineData("""[{"op":"copy","from":"/nothing","path":"/data"}]""", "returned an invalid patch")]
    public async Task A_patch_that_may_not_be(string patch, string why)
    {
        _answer = (_, _) => Patch(patch);
        Register("mutating", "a");
        var write = Write();
        var failure = await Assert.ThrowsAsync<StatusException>(() => Mutating().AdmitAsync(write, default).AsTask());
        Assert.Equal(500, failure.Code);
        Assert.Contains(why, failure.Message, StringComparison.Ordinal);
        Assert.Equal("""{"k":"v"}""", write.Object!.Document["data"]!.ToJsonString());
    }

    [Fact]
    public async Task Patches_and_annotations_are_audited()
    {
        const string Change = """[{"op":"add","path":"/data/x","value":"y"}]""";
        var answer = Patch(Change);
        answer["auditAnnotations"] = new JsonObject { ["why"] = "because" };
        _answer = (_, _) => answer;
        Register("mutating", "a");
        var write = Write();
        await Mutating().AdmitAsync(write, default);
        var annotations = write.Context.Audit!.Annotations;
        Assert.Equal("because", annotations[$"{Name}/why"]);
        Assert.Equal($$"""{"configuration":"a","webhook":"{{Name}}","mutated":true}""",
            annotations["mutation.webhook.admission.k8s.io/round_0_index_0"]);
        Assert.Contains(Change, annotations["patch.webhook.admission.k8s.io/round_0_index_0"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_patch_that_may_make_an_object_large_is_counted_before_it_is_applied()
    {
        _answer = (_, _) => Patch("""[{"op":"copy","from":"/data/k","path":"/data/x"}]""");
        Register("mutating", "a");
        var (write, shares) = (Write(), new RequestShares());
        shares.Open(write.User).Receive(Machinery.Api.ApiLimits.UserBodyBytes - 10_000);
        write.Context.CountMemory(shares.Open(write.User));
        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => Mutating().AdmitAsync(write, default).AsTask())).Code);
    }

    [Fact]
    public async Task A_patch_that_may_make_an_object_large_is_applied_in_turn()
    {
        _answer = (_, _) => Patch("""[{"op":"copy","from":"/nothing","path":"/data/x"}]""");
        Register("mutating", "a");
        var failure = await Assert.ThrowsAsync<StatusException>(() => Mutating().AdmitAsync(Write(), default).AsTask());
        Assert.Contains(nameof(LongWork), failure.InnerException!.StackTrace, StringComparison.Ordinal);
    }

    private static JsonObject Patch(string patch) => new()
    {
        ["allowed"] = true,
        ["patchType"] = "JSONPatch",
        ["patch"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(patch)),
    };
}
