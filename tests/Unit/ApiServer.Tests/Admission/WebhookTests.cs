using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Webhooks;
using MiniKube.ControlPlane.ApiServer.Audit;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Both phases with a real HTTPS server as the webhook.</summary>
public sealed partial class WebhookTests : IAsyncLifetime
{
    private const string Group = "admissionregistration.k8s.io";
    private const string Everything = """{"apiGroups":["*"],"apiVersions":["*"],"operations":["*"],"resources":["*/*"]}""";
    private const string Name = "hook.example.com";

    private static readonly ResourceMap Served = new(ResourceTable.All);

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "namespaces", """{"metadata":{"name":"default","labels":{"team":"a"}}}""");

    private readonly List<string> _logged = [];
    private Func<string, JsonObject, JsonObject> _answer = (_, _) => new JsonObject { ["allowed"] = true };
    private FakeWebhook _hook = null!;

    public async ValueTask InitializeAsync() => _hook = await FakeWebhook.StartAsync(_objects, (path, request) => _answer(path, request));

    public async ValueTask DisposeAsync() => await _hook.DisposeAsync();

    [Fact]
    public async Task A_refusal_with_its_reason_and_a_warning()
    {
        _answer = (_, _) => Requests.Json(
            """{"allowed":false,"warnings":["look out"],"status":{"code":418,"message":"not today","reason":"Teapot"}}""");
        Register("validating", "a");
        var write = Write();
        var refusal = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(write));
        Assert.Equal((418, "Teapot", $"admission webhook \"{Name}\" denied the request: not today"),
            (refusal.Code, refusal.Reason, refusal.Message));
        Assert.Equal(["look out"], write.Context.Warnings);
        var request = Assert.Single(_hook.Requests);
        Assert.Equal(("CREATE", "cm", "default", "alice"), ((string)request["operation"]!, (string)request["name"]!,
            (string)request["namespace"]!, (string)request["userInfo"]!["username"]!));
        Assert.Equal("v", (string)request["object"]!["data"]!["k"]!);
    }

    [Theory]
    [InlineData("")]
    [InlineData("NotFound")]
    public async Task A_refusal_with_404_keeps_its_code_but_does_not_mean_that_the_object_is_gone(string reason)
    {
        _answer = (_, _) => Requests.Json($$"""{"allowed":false,"status":{"code":404,"reason":"{{reason}}"} }""");
        Register("validating", "a");
        var refusal = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(Write()));
        Assert.Equal((404, reason, false), (refusal.Code, refusal.Reason, refusal.IsNotFound));
    }

    [Theory]
    [InlineData("""{"status":{"message":"LONG","reason":"LONG","details":{"name":"LONG"},"unknown":"LONG"}}""")]
    [InlineData("""{"allowed":true,"patch":"W10=","patchType":"LONG"}""")]
    public async Task An_error_does_not_quote_a_long_response(string response)
    {
        _answer = (_, _) => Requests.Json(response.Replace("LONG", new string('x', 100_000), StringComparison.Ordinal));
        Register("mutating", "a");
        var error = await Assert.ThrowsAsync<StatusException>(() => Mutating().AdmitAsync(Write(), default).AsTask());
        Assert.InRange(error.ToUtf8Json().Length, 8000, 20_000);
    }

    [Fact]
    public async Task A_reason_that_cannot_be_sent_on_is_left_out()
    {
        await _hook.DisposeAsync();
        _hook = await FakeWebhook.StartAsync(_objects, (http, review) => http.Response.WriteAsync($$"""
            {"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview",
             "response":{"uid":"{{review["request"]!["uid"]}}","status":{"message":"no","unknown":"\ud800"},
              "warnings":["\ud800"],"auditAnnotations":{"a":"\ud800"} } }
            """));
        Register("validating", "a", ""","failurePolicy":"Ignore" """);
        var refusal = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(Write()));
        Assert.Equal($"admission webhook \"{Name}\" denied the request without explanation", refusal.Message);
    }

    [Fact]
    public async Task Only_so_many_warnings_and_annotations_are_used()
    {
        var numbers = Enumerable.Range(0, 150).ToList();
        _answer = (_, _) => new JsonObject
        {
            ["allowed"] = true,
            ["warnings"] = new JsonArray([.. numbers.Select(n => (JsonNode)$"w{n}")]),
            ["auditAnnotations"] = new JsonObject(numbers.Select(n => KeyValuePair.Create($"a{n}", (JsonNode?)"x"))),
        };
        Register("validating", "a");
        var write = Write();
        await ValidateAsync(write);
        Assert.Equal((100, 100), (write.Context.Warnings.Count, write.Context.Audit!.Annotations.Count(a => a.Value == "x")));
    }

    [Fact]
    public async Task Without_an_audit_event_the_annotations_are_logged_in_one_short_line()
    {
        var text = new string('x', 992);
        _answer = (_, _) => Requests.Json($$$"""{"allowed":true,"auditAnnotations":{"a":"b","c":"{{{text}}}\ud83d\ude00","d":"e"}}""");
        Register("validating", "a");
        await ValidateAsync(Write(isAudited: false));
        Assert.EndsWith($": a=b, c={text}", Assert.Single(_logged), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData(""","namespaceSelector":{"matchLabels":{"team":"b"}}""", false)]
    [InlineData(""","objectSelector":{"matchLabels":{"app":"web"}}""", false)]
    [InlineData(""","matchConditions":[{"name":"c","expression":"object.metadata.name != 'cm'"}]""", false)]
    [InlineData(""","matchConditions":[{"name":"c","expression":"object.metadata.name == 'cm' && request.operation == 'CREATE'"}]""", true)]
    public async Task Only_matching_requests_reach_a_webhook(string more, bool isCalled)
    {
        Register("validating", "a", more);
        await ValidateAsync(Write());
        Assert.Equal(isCalled, _hook.Requests.Count == 1);
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("status", 1)]
    [InlineData("finalize", 1)]
    public async Task The_subresources_of_a_namespace_are_selected_by_its_stored_labels(string subresource, int calls)
    {
        Register("validating", "a", ""","namespaceSelector":{"matchLabels":{"team":"a"}}""", rule: Everything);
        await ValidateAsync(Requests.Write(_objects, "namespaces", """{"metadata":{"name":"n"}}""", ns: "", name: "n",
            old: """{"metadata":{"name":"n","labels":{"team":"a"}}}""", operation: AdmissionOperation.Update, subresource: subresource));
        Assert.Equal(calls, _hook.Requests.Count);
    }

    [Theory]
    [InlineData("true", "system:kube-scheduler", "pods", "status", 0)]
    [InlineData("true", "system:kube-controller-manager", "endpoints", "", 0)]
    [InlineData("true", "system:kube-controller-manager", "pods", "", 1)]
    [InlineData("true", "ann", "pods", "status", 1)]
    [InlineData("false", "system:kube-scheduler", "pods", "status", 1)]
    public async Task A_namespace_can_hide_what_components_record(string hides, string user, string resource, string subresource, int calls)
    {
        _objects.With("", "namespaces",
            $$$$"""{"metadata":{"name":"n","annotations":{"{{{{HiddenWrites.Annotation}}}}":"{{{{hides}}}}"}}}""");
        Register("validating", "a", rule: Everything);
        await ValidateAsync(Requests.Write(_objects, resource, """{"metadata":{"name":"a"}}""", ns: "n", subresource: subresource,
            user: Requests.User(user)));
        Assert.Equal(calls, _hook.Requests.Count);
    }

    [Theory]
    [InlineData("system:nodes", true, 0)]
    [InlineData("system:nodes", false, 1)]
    [InlineData("tenants", true, 1)]
    public async Task The_final_deletion_of_a_pod_by_a_component_is_hidden_too(string group, bool isBeingDeleted, int calls)
    {
        _objects.With("", "namespaces", $$$$"""{"metadata":{"name":"n","annotations":{"{{{{HiddenWrites.Annotation}}}}":"true"}}}""");
        Register("validating", "a", rule: Everything);
        var pod = isBeingDeleted ? """{"metadata":{"deletionTimestamp":"2026-01-01T00:00:00Z"}}""" : """{"metadata":{}}""";
        await ValidateAsync(Requests.Write(_objects, "pods", null, old: pod, operation: AdmissionOperation.Delete, ns: "n", name: "p",
            user: Requests.User("u", group)));
        Assert.Equal(calls, _hook.Requests.Count);
    }

    [Fact]
    public async Task No_webhook_is_called_for_webhook_configurations()
    {
        _answer = (_, _) => new JsonObject { ["allowed"] = false };
        Register("validating", "a", rule: Everything);
        await ValidateAsync(Requests.Write(_objects, "validatingwebhookconfigurations", """{"metadata":{"name":"a"}}""", Group, ns: ""));
        Assert.Empty(_hook.Requests);
    }

    [Fact]
    public async Task A_failure_refuses_the_request_unless_it_is_to_be_ignored()
    {
        _objects.Without("discovery.k8s.io", "endpointslices", "default", "hook-1");
        Register("validating", "a", ""","failurePolicy":"Ignore" """);
        await ValidateAsync(Write());
        Register("validating", "a", ""","timeoutSeconds":null""");
        var failure = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(Write()));
        Assert.Equal((500, $"Internal error occurred: failed calling webhook \"{Name}\": failed to call webhook: "
            + "Post \"https://hook.default.svc/a?timeout=10s\": no endpoints available for service \"hook\""),
            (failure.Code, failure.Message));
    }

    [Fact]
    public async Task A_certificate_of_another_authority()
    {
        using var other = Machinery.Hosting.Tls.CertificateAuthority.Create("other");
        var bundle = Convert.ToBase64String(Encoding.UTF8.GetBytes(other.Certificate.ExportCertificatePem()));
        Register("validating", "a", client: $$$"""{"caBundle":"{{{bundle}}}","service":{"namespace":"default","name":"hook"}}""");
        var failure = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(Write()));
        Assert.Contains("tls: failed to verify certificate", failure.Message, StringComparison.Ordinal);
        Assert.Empty(_hook.Requests);
    }

    [Fact]
    public async Task A_dry_run_does_not_reach_webhooks_with_side_effects()
    {
        Register("validating", "a", ""","sideEffects":"Some" """);
        var write = Write();
        var dry = new AdmissionAttributes { Context = write.Context.AsDryRun(), Operation = write.Operation, Object = write.Object };
        var failure = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(dry));
        Assert.Equal((400, $"admission webhook \"{Name}\" does not support dry run"), (failure.Code, failure.Message));
        Assert.Empty(_hook.Requests);
    }

    [Theory]
    [InlineData("huge", "the response has more than")]
    [InlineData("moved", "status code 302")]
    [InlineData("text", "json parse error")]
    [InlineData("other", "expected response.uid=")]
    public async Task A_response_that_is_not_one(string kind, string why)
    {
        await using var hook = await FakeWebhook.StartAsync(_objects, async (http, _) =>
        {
            if (kind == "huge") await http.Response.Body.WriteAsync(new byte[4 * 1024 * 1024], http.RequestAborted);
            else if (kind == "moved") http.Response.Redirect(_hook.Address.ToString());
            else await http.Response.WriteAsync(kind == "text" ? "hello" : """{"response":{"uid":"1","allowed":true}}""");
        });
        Register("validating", "a", client: hook.Client);
        var failure = await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(Write()));
        Assert.Contains(why, failure.Message, StringComparison.Ordinal);
        Assert.Empty(_hook.Requests);
    }

    [Fact]
    public async Task An_object_that_waits_for_a_webhook_counts_like_a_body()
    {
        Register("validating", "a");
        var (write, shares) = (Write(), new RequestShares());
        shares.Open(write.User).Receive(Machinery.Api.ApiLimits.UserBodyBytes - 10);
        write.Context.CountMemory(shares.Open(write.User));
        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => ValidateAsync(write))).Code);
    }

    [Fact]
    public async Task The_request_decides_how_it_waits_for_a_webhook()
    {
        Register("validating", "a");
        var (write, calls) = (Write(), 0);
        write.Context.WaitForWebhooks(_ => Task.FromResult(++calls));
        await ValidateAsync(write);
        Assert.Equal(1, calls);
    }

    /// <param name="more">Further members of the webhook; they replace earlier ones.</param>
    private void Register(string phase, string path, string more = "", string? client = null,
        string rule = """{"apiGroups":[""],"apiVersions":["v1"],"operations":["CREATE"],"resources":["configmaps"]}""")
    {
        var config = (client ?? _hook.Client).Replace("PATH", path, StringComparison.Ordinal);
        var webhook = Requests.Json($$"""
            {"name":"{{Name}}","clientConfig":{{config}},"rules":[{{rule}}],
             "timeoutSeconds":300,"sideEffects":"None","admissionReviewVersions":["v1"]}
            """);
        foreach (var (name, value) in Requests.Json($"{{{more.TrimStart(',')}}}")) webhook[name] = value?.DeepClone();
        _objects.With(Group, $"{phase}webhookconfigurations",
            new JsonObject { ["metadata"] = new JsonObject { ["name"] = path }, ["webhooks"] = new JsonArray(webhook) }.ToJsonString());
    }

    private AdmissionAttributes Write(bool isAudited = true) => Requests.Write(_objects, "configmaps",
        """{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"cm","namespace":"default"},"data":{"k":"v"}}""", isAudited: isAudited);

    private MutatingWebhooks Mutating() => new(_objects, Nobody, () => Served, FakeWebhook.Clients(_objects), TimeProvider.System,
        NullLogger.Instance)
    { IsHidden = HiddenWrites.Contains };

    private Task ValidateAsync(AdmissionAttributes write) =>
        new ValidatingWebhooks(_objects, Nobody, () => Served, FakeWebhook.Clients(_objects), new ListLog(_logged))
        { IsHidden = HiddenWrites.Contains }.ValidateAsync(write, default).AsTask();

    private static FixedAuthorizer Nobody { get; } = new(AuthorizationDecision.NoOpinion());
}
