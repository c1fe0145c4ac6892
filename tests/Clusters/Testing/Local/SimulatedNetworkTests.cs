using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Local;
using MiniKube.Testing.Objects;

namespace MiniKube.Testing.Tests.Local;

/// <summary>Where the API server's calls to pods go. A server in the test is the local program.</summary>
public sealed class SimulatedNetworkTests : IAsyncLifetime
{
    private const string Secret = "apiVersion: v1\nkind: Secret\nmetadata: {name: s}";
    private const string Default = "/api/v1/namespaces/default";
    private const string Simulated = "is simulated and runs no containers; to run a program in its place, use: mk local";

    private readonly int _port = WebhookRedirect.FreePort();
    private TestCluster _cluster = null!;
    private IssuedCertificate _certificate = null!;
    private string _bundle = "";

    private string Workload => $$$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: hook}
        spec:
          selector: {matchLabels: {app: hook}}
          template:
            metadata: {labels: {app: hook}}
            spec: {containers: [{name: c, image: none, ports: [{containerPort: {{{_port}}}, name: https}]}]}
        """;

    private string Aggregated => $$"""
        apiVersion: apiregistration.k8s.io/v1
        kind: APIService
        metadata: {name: v1.local.example}
        spec: {group: local.example, version: v1, groupPriorityMinimum: 1, versionPriority: 1, caBundle: {{_bundle}},
          service: {name: hook, namespace: default} }
        """;

    private string Definition => $$$"""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: notes.example.com}
        spec:
          group: example.com
          scope: Cluster
          names: {plural: notes, kind: Note}
          versions:
          - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}} }
          - {name: v2, served: true, storage: false, schema: {openAPIV3Schema: {type: object}} }
          conversion:
            strategy: Webhook
            webhook: {conversionReviewVersions: [v1], clientConfig: {caBundle: {{{_bundle}}}, service: {name: hook, namespace: default}} }
        """;

    public ValueTask InitializeAsync()
    {
        using var authority = CertificateAuthority.Create("hooks");
        _certificate = authority.Issue(new() { CommonName = "hook", DnsNames = ["hook.default.svc"], Usage = CertificateUsage.Server });
        _bundle = Convert.ToBase64String(Encoding.UTF8.GetBytes(authority.Certificate.ExportCertificatePem()));
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_simulated_pod_refuses_calls_unless_a_program_has_its_place()
    {
        _cluster = await Clusters.StartAsync();
        await _cluster.ApplyAsync($"{Workload}\n---\n{Webhook("hook")}\n---\n{Aggregated}");
        await _cluster.WaitForAsync("apiservice/v1.local.example", api => $"{api["status"]}".Contains(Simulated, StringComparison.Ordinal));
        var pod = Assert.Single(await _cluster.ListAsync("pods")).Text("metadata", "name");
        var proxy = $"{Default}/pods/https:{pod}:https/proxy/x";
        await RefusedAsync($"{Simulated} deployment/hook -n default", () => _cluster.ApplyAsync(Secret));
        await RefusedAsync(Simulated, () => GetAsync(proxy));
        await using var program = await StartProgramAsync();

        await using (var session = await OpenAsync())
        {
            Assert.Equal((pod, _port), (session.Container.PodName, Assert.Single(session.Container.WebhookPorts)));
            await session.SetReadyAsync(isReady: false, default);
            await _cluster.WaitForAsync($"pod/{pod}", "Ready=False");
            await RefusedAsync("the program says no", () => _cluster.ApplyAsync(Secret));
            Assert.Equal("/x", (await GetAsync(proxy)).Text("path"));
        }

        // The program still listens, but the connection that the API server has kept is closed.
        await RefusedAsync("failed calling webhook", () => _cluster.ApplyAsync(Secret));
        await _cluster.WaitForAsync($"pod/{pod}", "Ready");
    }

    [Fact]
    public async Task Services_that_are_created_later_lead_to_the_program_without_endpoints()
    {
        _cluster = await TestCluster.StartAsync(Clusters.Bare with { ApiServerFlags = ["--enable-aggregator-routing=false"] });
        await _cluster.ApplyAsync(Workload);
        await using var session = await OpenAsync();
        await _cluster.ApplyAsync($"{Webhook("hook")}\n---\n{Definition}\n---\n{Aggregated}");
        await using (await StartProgramAsync()) await RefusedAsync("the program says no", () => _cluster.ApplyAsync(Secret));
        await RefusedAsync($"the local program for deployment/hook does not listen on port {_port}", () => _cluster.ApplyAsync(Secret));

        await using var program = await StartProgramAsync();
        await _cluster.ApplyAsync("apiVersion: example.com/v1\nkind: Note\nmetadata: {name: first}");
        Assert.Equal("example.com/v2", (await GetAsync("/apis/example.com/v2/notes/first")).Text("apiVersion"));
        Assert.Equal("/x", (await GetAsync($"{Default}/services/https:hook:443/proxy/x")).Text("path"));
        await _cluster.WaitForAsync("apiservice/v1.local.example", "Available");
        Assert.Equal("/apis/local.example/v1/things", (await GetAsync("/apis/local.example/v1/things")).Text("path"));

        await _cluster.ApplyAsync(Webhook("other"));
        await RefusedAsync("certificate", () => _cluster.ApplyAsync(Secret));
        await session.DisposeAsync();
        await RefusedAsync("the pods of service \"other\" are simulated", () => _cluster.ApplyAsync(Secret));
    }

    private static async Task RefusedAsync(string reason, Func<Task> call) =>
        Assert.Contains(reason, (await Assert.ThrowsAsync<TestClusterException>(call)).Message, StringComparison.Ordinal);

    /// <summary>Refuses every admission, converts every object, and answers other requests with their path.</summary>
    private static async Task AnswerAsync(HttpContext http)
    {
        var answer = Json.Parse("""{"kind": "APIResourceList", "groupVersion": "local.example/v1", "resources": []}""");
        answer["path"] = http.Request.Path.Value;
        if (http.Request.Method == "POST")
        {
            answer = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!;
            foreach (var item in answer.Elements("request", "objects")) item["apiVersion"] = answer.Text("request", "desiredAPIVersion");
            answer["response"] = new JsonObject
            {
                ["uid"] = answer.Text("request", "uid"),
                ["status"] = new JsonObject { ["message"] = "the program says no" },
                ["result"] = new JsonObject { ["status"] = "Success" },
                ["convertedObjects"] = answer.At("request", "objects")?.DeepClone(),
            };
        }

        http.Response.ContentType = "application/json";
        await http.Response.WriteAsync(answer.ToJsonString(), http.RequestAborted);
    }

    private string Webhook(string service) => $$$"""
        apiVersion: v1
        kind: Service
        metadata: { name: {{{service}}} }
        spec: {selector: {app: hook}, ports: [{port: 443, targetPort: https}]}
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingWebhookConfiguration
        metadata: {name: hook}
        webhooks:
        - name: hook.example.com
          admissionReviewVersions: [v1]
          sideEffects: None
          timeoutSeconds: 30
          clientConfig: {caBundle: {{{_bundle}}}, service: {name: {{{service}}}, namespace: default}}
          rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
        """;

    private Task<JsonNode> GetAsync(string path) => _cluster.Api.SendAsync(HttpMethod.Get, path, null, default);

    private Task<PodSession> OpenAsync() => PodSession.OpenAsync(_cluster.Api, new(null, null, null, "program", null), _ => { }, default);

    private async Task<WebApplication> StartProgramAsync()
    {
        var certificate = _cluster.Own(Connecting.Certificates.WithKey(_certificate.CertificatePem, _certificate.PrivateKeyPem));
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            (kestrel.Limits.MinRequestBodyDataRate, kestrel.Limits.MinResponseDataRate) = (null, null);
            kestrel.Listen(IPAddress.Loopback, _port, listen => listen.UseHttps(certificate));
        });
        var app = builder.Build();
        app.Run(AnswerAsync);
        await app.StartAsync();
        return app;
    }
}
