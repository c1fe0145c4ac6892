using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>Binding, eviction and deletion of pods.</summary>
public sealed class PodLifecycleTests
{
    private readonly InMemoryObjects _objects = new();

    [Fact]
    public async Task A_pod_is_bound_once()
    {
        _objects.With("", "pods", Pod("", "Pending"));

        await BindAsync("node-1");
        StatusException refused = await Assert.ThrowsAsync<StatusException>(() => BindAsync("node-2"));

        JsonObject pod = (await _objects.GetFreshAsync(PodResource.Descriptor, "default", "p", CancellationToken.None))!.Document;
        Assert.Equal("node-1", (string?)pod["spec"]!["nodeName"]);
        Assert.Equal("""{"type":"PodScheduled","status":"True","lastTransitionTime":"2026-01-01T00:00:00Z"}""",
            pod["status"]!["conditions"]![1]!.ToJsonString());
        Assert.Equal(409, refused.Code);
        Assert.Equal("Operation cannot be fulfilled on pods/binding \"p\": pod p is already assigned to node \"node-1\"", refused.Message);
    }

    [Fact]
    public async Task A_binding_ends_the_nomination()
    {
        JsonObject nominated = Requests.Json(Pod("", "Pending"));
        nominated["status"]!["nominatedNodeName"] = "node-2";
        _objects.With("", "pods", nominated.ToJsonString());

        await BindAsync("node-1");

        JsonObject pod = (await _objects.GetFreshAsync(PodResource.Descriptor, "default", "p", CancellationToken.None))!.Document;
        Assert.Null(pod["status"]!["nominatedNodeName"]);
    }

    [Fact]
    public async Task A_binding_names_a_node()
    {
        _objects.With("", "pods", Pod("", "Pending"));

        StatusException refused = await Assert.ThrowsAsync<StatusException>(() => BindAsync("", "Pod"));

        Assert.Equal(
            "Binding \"p\" is invalid: [target.kind: Unsupported value: \"Pod\": supported values: \"Node\", \"<empty>\", target.name: Required value]",
            refused.Message);
    }

    [Theory]
    [InlineData("", "Pending", null, 0L)] // not scheduled: at once
    [InlineData("n1", "Running", null, 30L)]
    [InlineData("n1", "Running", 5L, 5L)]
    [InlineData("n1", "Running", 0L, 0L)]
    [InlineData("n1", "Running", -1L, 1L)]
    [InlineData("n1", "Succeeded", null, 0L)]
    public void A_scheduled_pod_is_deleted_with_grace(string node, string phase, long? asked, long? given)
    {
        var pod = new ApiObject(Requests.Json(Pod(node, phase)));

        DeletePlan plan = PodResource.Descriptor.Strategy.PlanDelete(Context(), pod, new DeleteOptions { GracePeriodSeconds = asked });

        Assert.Equal(given, plan.GracePeriodSeconds);
    }

    [Fact]
    public void A_mirror_pod_is_deleted_at_once()
    {
        JsonObject pod = Requests.Json(Pod("n1", "Running"));
        pod["metadata"]!["annotations"] = new JsonObject { [MirrorPod.Annotation] = "x" };

        Assert.Equal(DeletePlan.After(0), PodResource.Descriptor.Strategy.PlanDelete(Context(), new ApiObject(pod), new DeleteOptions()));
    }

    [Fact]
    public async Task An_eviction_spends_the_budget()
    {
        _objects.With("", "pods", Pod("n1", "Running", ready: true)).With("policy", "poddisruptionbudgets", Budget(allowed: 1));

        await EvictAsync();

        JsonObject budget =
            (await _objects.GetFreshAsync(_objects.Resource("policy", "poddisruptionbudgets"), "default", "b",
                CancellationToken.None))!.Document;
        Assert.Equal(0, (int)budget["status"]!["disruptionsAllowed"]!);
        Assert.Equal("InsufficientPods", (string?)Assert.Single(budget["status"]!["conditions"]!.AsArray())!["reason"]);
        Assert.Equal("2026-01-01T00:00:00Z", (string?)budget["status"]!["disruptedPods"]!["p"]);
        Assert.Null(await _objects.GetFreshAsync(PodResource.Descriptor, "default", "p", CancellationToken.None));
        PodCondition target = Assert.Single(_objects.LastDeleted!.As<Pod>().Status!.Conditions!, c => c.Type == "DisruptionTarget");
        Assert.Equal(("True", "EvictionByEvictionAPI"), (target.Status, target.Reason));
    }

    [Fact]
    public async Task The_options_of_an_eviction_are_checked_like_those_of_a_delete()
    {
        RequestContext context = Requests.Context(_objects, "", "pods", name: "p", subresource: "eviction");
        var request = new SubresourceRequest(context, context.Resource, context.Resource.Subresource("eviction")!, null!,
            new ApiObject(Requests.Json("""{"deleteOptions": {"propagationPolicy": "orphan"}}""")));

        StatusException refused = await Assert.ThrowsAsync<StatusException>(() => new PodEviction().HandleAsync(request, default).AsTask());

        Assert.Equal(422, refused.Code);
    }

    [Fact]
    public async Task An_eviction_beyond_the_budget_is_put_off()
    {
        _objects.With("", "pods", Pod("n1", "Running", ready: true)).With("policy", "poddisruptionbudgets", Budget(allowed: 0));

        StatusException refused = await Assert.ThrowsAsync<StatusException>(EvictAsync);

        Assert.Equal(429, refused.Code);
        Assert.Equal("Cannot evict pod as it would violate the pod's disruption budget.", refused.Message);
        Assert.Equal("The disruption budget b needs 2 healthy pods and has 2 currently", refused.Status.Details!.Causes![0].Message);
        Assert.NotNull(await _objects.GetFreshAsync(PodResource.Descriptor, "default", "p", CancellationToken.None));
    }

    [Fact]
    public async Task The_refusal_of_an_eviction_tells_why_the_budget_has_failed()
    {
        const string Failed =
            """ "conditions": [{"type": "DisruptionAllowed", "status": "False", "reason": "SyncFailed", "message": "m"}], """;
        string budget = Budget(allowed: 0).Replace("\"expectedPods\"", Failed + "\"expectedPods\"", StringComparison.Ordinal);
        _objects.With("", "pods", Pod("n1", "Running", ready: true)).With("policy", "poddisruptionbudgets", budget);

        StatusException refused = await Assert.ThrowsAsync<StatusException>(EvictAsync);

        Assert.Equal("The disruption budget b does not allow evicting pods currently because it failed sync: m",
            refused.Status.Details!.Causes![0].Message);
    }

    [Fact]
    public async Task A_pod_that_is_not_ready_may_go_while_enough_others_are()
    {
        _objects.With("", "pods", Pod("n1", "Running")).With("policy", "poddisruptionbudgets", Budget(allowed: 0));

        await EvictAsync();

        Assert.Null(await _objects.GetFreshAsync(PodResource.Descriptor, "default", "p", CancellationToken.None));
    }

    private static string Pod(string node, string phase, bool ready = false) => $$$"""
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "namespace": "default", "labels": {"app": "x"}},
         "spec": {"nodeName": "{{{node}}}", "terminationGracePeriodSeconds": 30, "containers": [{"name": "a", "image": "x"}]},
         "status": {"phase": "{{{phase}}}", "conditions": [{"type": "Ready", "status": "{{{ready}}}"}]}}
        """;

    private static string Budget(int allowed) => $$$"""
        {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "b", "namespace": "default"},
         "spec": {"minAvailable": 2, "selector": {"matchLabels": {"app": "x"}} },
         "status": {"disruptionsAllowed": {{{allowed}}}, "currentHealthy": 2, "desiredHealthy": 2, "expectedPods": 2}}
        """;

    private RequestContext Context(string subresource = "") => Requests.Context(_objects, "", "pods", name: "p", subresource: subresource);

    private Task BindAsync(string node, string kind = "Node") => HandleAsync(
        "binding", new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = "p" },
            ["target"] = new JsonObject { ["kind"] = kind, ["name"] = node },
        });

    private Task EvictAsync() => HandleAsync("eviction", new JsonObject { ["metadata"] = new JsonObject { ["name"] = "p" } });

    private async Task HandleAsync(string name, JsonObject body)
    {
        SubresourceDescriptor subresource = PodResource.Descriptor.Subresource(name)!;
        var request = new SubresourceRequest(Context(name), PodResource.Descriptor, subresource,
            new Microsoft.AspNetCore.Http.DefaultHttpContext(), new ApiObject(body));
        await subresource.Handler!.HandleAsync(request, CancellationToken.None);
    }
}
