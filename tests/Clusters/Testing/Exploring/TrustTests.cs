using System.Net;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Databases;
using k8s;
using k8s.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Exploring;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Protocol;
using MiniKube.Testing.Reporting;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>What a search must report, and what it must not. The operators watch Secrets, and write the ConfigMap "head".</summary>
public sealed class TrustTests : IAsyncLifetime
{
    private const string Member = "{apiVersion: v1, kind: Secret, metadata: {name: member}, stringData: {password: hunter2}}";
    private const string Head = "{apiVersion: v1, kind: ConfigMap, metadata: {name: head}}";

    private readonly ExploreOptions _options = new()
    {
        Only = "operator down *",
        Patience = TimeSpan.FromSeconds(1.5),
        Timeout = TimeSpan.FromMinutes(5),
    };

    private TestCluster _cluster = null!;

    /// <param name="secret">Null if it was deleted.</param>
    private delegate Task React(IKubernetes client, V1Secret? secret);

    public async ValueTask InitializeAsync() => await (_cluster = await TestCluster.StartAsync(Clusters.Bare)).ApplyAsync(Head);

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task An_object_that_should_have_been_replaced_is_found()
    {
        await _cluster.ApplyAsync(Member);
        var replacing = Operator(async (client, secret) =>
        {
            if (secret is not null) return;
            await client.CoreV1.DeleteNamespacedConfigMapAsync("head", "default");
            await client.CoreV1.CreateNamespacedConfigMapAsync(new() { Metadata = new() { Name = "head" } }, "default");
        });

        var result = await _cluster.ExploreAsync(replacing, (run, stop) => run.DeleteAsync("secret/member", null, stop), _options);

        Assert.StartsWith("configmaps default/head was not replaced", Assert.Single(result.Findings).Problem, StringComparison.Ordinal);
        Assert.Equal(["conflict", "pause", "missed edit"], result.NotApplied.Select(line => line.Split(':')[0]));
        Assert.Equal("conflict: no write of the operator names a resource version", result.NotApplied[0]);
        Assert.Contains("(metadata.uid)\nThe difference lasted at least 3 s.", result.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Fail")]
    [InlineData("Ignore")]
    public async Task A_step_waits_for_the_webhook_of_a_stopped_operator_and_a_denial_still_counts(string policy)
    {
        var endpoint = await _cluster.RedirectWebhooksAsync();
        await _cluster.ApplyAsync($$"""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: {name: own}
            webhooks:
            - name: own.example.com
              admissionReviewVersions: [v1]
              sideEffects: None
              failurePolicy: {{policy}}
              clientConfig:
                service: {name: own, namespace: default}
              rules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [secrets]}]
            """);
        var serving = TestOperator.InProcess(async (kubeconfig, stop) =>
        {
            await using var server = await ServeAsync(endpoint, kubeconfig, stop);
            await RunAsync(kubeconfig, (client, _) => SetAsync(client, "seen"), stop);
        });

        var result = await _cluster.ExploreAsync(serving, async (run, stop) =>
        {
            await run.ApplyAsync(Member, null, stop);
            var denial = await Assert.ThrowsAsync<TestClusterException>(() =>
                run.ApplyAsync("{apiVersion: v1, kind: Secret, metadata: {name: stranger}}", null, stop));
            Assert.Contains("denied the request", denial.Message, StringComparison.Ordinal);
        }, _options with { Parallelism = 1 });

        result.ThrowIfFound();
        Assert.Equal(Verdict.Passed, Assert.Single(result.Results).Verdict);
    }

    [Fact]
    public async Task A_fault_that_does_not_fire_is_tried_three_times_and_then_fails_the_search()
    {
        var (starts, log) = (0, new List<string>());
        var fickle = Operator((client, _) => Interlocked.Increment(ref starts) <= 2
            ? SetAsync(client, "seen")
            : client.CoreV1.ReplaceNamespacedConfigMapAsync(HeadWith("seen"), "head", "default"));

        var error = await Assert.ThrowsAsync<TestClusterException>(() => _cluster.ExploreAsync(fickle,
            (run, stop) => run.ApplyAsync(Member, null, stop), _options with { Only = "crash *", Log = log.Add }));

        Assert.StartsWith("No fault that ExploreOptions.Only selects has fired", error.Message, StringComparison.Ordinal);
        Assert.Equal(3, log.Count(line => line == "crash after patch configmaps default/head: did not fire"));
    }

    [Fact]
    public async Task A_lost_write_is_found_by_its_content_and_although_the_next_step_hides_it()
    {
        var starts = 0;
        var careless = Operator(async (client, secret) =>
        {
            if (secret is null) return;
            for (var left = Interlocked.Increment(ref starts); left > 0; left--) await SetAsync(client, $"{left} to go");
            await Task.WhenAny(SetAsync(client, "done with hunter2"));
        });

        var result = await _cluster.ExploreAsync(careless, async (run, stop) =>
        {
            await run.ApplyAsync(Member, null, stop);
            await run.WaitBetweenStepsAsync(stop);
            await run.DeleteAsync("configmap/head", null, stop);
        }, _options with { Only = "error at patch configmaps default/head #2", Parallelism = 1 });

        var finding = Assert.Single(result.Findings);
        Assert.Equal("after step 1: configmaps default/head: data.state is \"1 to go\", expected \"done with <secret>\"", finding.Problem);
        Assert.StartsWith("503", Assert.Single(finding.BadRun.Writes, write => write.IsHit).Refusal, StringComparison.Ordinal);
        Assert.Equal([new FieldChange("data.state", "\"1 to go\"", "\"done with <secret>\"")],
            result.GoodRun.Writes.Last(write => write.Author == Author.Operator).Changes);
    }

    [Fact]
    public async Task A_fault_lasts_from_a_deletion_until_the_object_is_made_again()
    {
        await _cluster.ApplyAsync(Member);
        var noticing = Operator((client, secret) => secret is null ? SetAsync(client, "has been gone") : Task.CompletedTask);

        var result = await _cluster.ExploreAsync(noticing, async (run, stop) =>
        {
            await run.DeleteAsync("secret/member", null, stop);
            await run.WaitBetweenStepsAsync(stop);
            await run.ApplyAsync(Member, null, stop);
        }, _options with { Only = "expired *delete*" });

        Assert.Equal(["expired watch of secrets from the scenario's delete secrets default/member through the next step"],
            Assert.Single(result.Findings).Faults);
    }

    [Fact]
    public async Task An_operator_that_must_see_each_edit_is_found()
    {
        await _cluster.ApplyAsync(Member);
        var noticing = Operator((client, secret) => secret!.GetLabel("tls") == "off" ? SetAsync(client, "rotated") : Task.CompletedTask);

        var result = await _cluster.ExploreAsync(noticing, async (run, stop) =>
        {
            await run.PatchAsync("secret/member", """{"metadata": {"labels": {"tls": "off"}}}""", cancellationToken: stop);
            await run.WaitBetweenStepsAsync(stop);
            await run.PatchAsync("secret/member", """{"metadata": {"labels": {"tls": "on"}}}""", cancellationToken: stop);
        }, _options with { Only = "missed edit *" });

        var finding = Assert.Single(result.Findings);
        Assert.Equal(["missed edit at the scenario's patch secrets default/member"], finding.Faults);
        Assert.Equal("configmaps default/head: data.state is missing, expected \"rotated\"", finding.Problem);
        Assert.StartsWith("The operator changed nothing in step 2", Assert.Single(result.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_state_that_a_timer_brings_about_with_and_without_the_fault_is_right()
    {
        var isLate = false;
        var polling = Operator(async (client, _) =>
        {
            await Task.WhenAny(SetAsync(client, "seen"));
            if (Volatile.Read(ref isLate)) await SetAsync(client, "polled");
        });

        var subject = new SearchSubject(_cluster, polling, (run, stop) => run.ApplyAsync(Member, null, stop));
        var options = _options with { Only = "error at *", Horizon = TimeSpan.FromSeconds(1) };
        var listener = new SearchListener { Progress = progress => Volatile.Write(ref isLate, progress.Phase == SearchPhase.Confirming) };

        var result = await Task.Run(() => new Search(subject, options, listener, new()).RunAsync(CancellationToken.None));

        Assert.Empty(result.Findings);
        Assert.Equal(["error at patch configmaps default/head"], result.Unconfirmed);
    }

    private static TestOperator Operator(React react) => TestOperator.InProcess((kubeconfig, stop) => RunAsync(kubeconfig, react, stop));

    private static async Task RunAsync(string kubeconfig, React react, CancellationToken stop)
    {
        using var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
        var events = Channel.CreateUnbounded<V1Secret?>();
        var watching = new Informer<V1Secret>(client, "", "secrets", "default").RunAsync((_, now) => events.Writer.TryWrite(now), stop);
        await foreach (var secret in events.Reader.ReadAllAsync(stop)) await react(client, secret);
        await watching;
    }

    /// <summary>Allows only "member", and only if it can read from the API server.</summary>
    private static async Task<WebApplication> ServeAsync(WebhookEndpoint endpoint, string kubeconfig, CancellationToken stop)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(server => server.Listen(IPAddress.Loopback, endpoint.Port, port => port.UseHttps(endpoint.Certificate)));
        var app = builder.Build();
        app.Run(async http =>
        {
            using var client = new Kubernetes(KubernetesClientConfiguration.BuildConfigFromConfigFile(kubeconfig));
            var review = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: stop))!;
            var read = await Task.WhenAny(client.CoreV1.ReadNamespacedConfigMapAsync("head", "default", cancellationToken: stop));
            var allowed = read.IsCompletedSuccessfully && (string?)review["request"]!["name"] == "member";
            review["response"] = new JsonObject { ["uid"] = (string?)review["request"]!["uid"], ["allowed"] = allowed };
            await http.Response.WriteAsync(review.ToJsonString(), stop);
        });
        await app.StartAsync(stop);
        return app;
    }

    private static V1ConfigMap HeadWith(string state) =>
        new() { Metadata = new() { Name = "head" }, Data = new Dictionary<string, string> { ["state"] = state } };

    private static Task<V1ConfigMap> SetAsync(IKubernetes client, string state) =>
        client.CoreV1.PatchNamespacedConfigMapAsync(new V1Patch(HeadWith(state), V1Patch.PatchType.MergePatch), "head", "default");
}
