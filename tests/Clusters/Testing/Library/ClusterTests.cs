using System.Diagnostics;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using k8s;
using k8s.Autorest;
using k8s.Models;
using MiniKube.Testing.Connecting;
using Outside;

namespace MiniKube.Testing.Tests.Library;

public sealed class ClusterTests
{
    /// <summary>Relative to the root of the repository, which is above the output folder.</summary>
    private const string Config = "tests/EndToEnd/Outside/config";

    [Fact]
    public async Task Webhooks_are_redirected_whenever_they_are_applied_and_also_serve_a_copy()
    {
        await using var cluster = await Clusters.StartBareAsync();
        await cluster.ApplyAsync($"{Config}/crds");
        var endpoint = await cluster.RedirectWebhooksAsync(service: "webhook-service");
        var other = await cluster.RedirectWebhooksAsync(service: "other");
        await cluster.ApplyAsync($"{Config}/webhook");
        await using var server = await WidgetWebhooks.StartAsync(endpoint);
        await cluster.ApplyAsync(Widget(3));
        await using var copy = await cluster.CopyAsync(CancellationToken.None);

        Assert.NotEqual(endpoint.Port, other.Port);
        using var files = X509Certificate2.CreateFromPemFile(endpoint.CertificatePath, endpoint.KeyPath);
        Assert.Equal(endpoint.Certificate.Thumbprint, files.Thumbprint);
        foreach (var each in new[] { cluster, copy })
        {
            Assert.Equal(3, (int)(await each.GetAsync("wd/a"))["spec"]!["replicas"]!);
            var refusal = await Assert.ThrowsAsync<TestClusterException>(() => each.ApplyAsync(Widget(11)));
            Assert.Contains("the widget is too large", refusal.Message, StringComparison.Ordinal);
        }

        static string Widget(int size) => $"apiVersion: example.com/v1\nkind: Widget\nmetadata:\n  name: a\nspec:\n  size: {size}";
    }

    [Fact]
    public async Task Users_have_their_groups_and_roles_until_the_cluster_is_disposed()
    {
        await using var cluster = await Clusters.StartBareAsync();
        var user = await cluster.CreateUserAsync("Jo, O=x", ["dev"]);
        var account = await cluster.CreateServiceAccountAsync("bot", "kube-public");
        using Kubernetes jo = user.Client(), bot = account.Client();
        Assert.Equal("Jo, O=x: dev system:authenticated", await WhoAmIAsync(jo));
        Assert.Equal($"{account.Name}: system:serviceaccounts system:serviceaccounts:kube-public system:authenticated",
            await WhoAmIAsync(bot));
        Assert.Equal("kube-public", KubernetesClientConfiguration.BuildConfigFromConfigFile(account.KubeconfigPath).Namespace);

        await cluster.ApplyAsync("""
            apiVersion: rbac.authorization.k8s.io/v1
            kind: RoleBinding
            metadata: {name: dev}
            roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
            subjects: [{kind: Group, name: dev}]
            """);
        await jo.CoreV1.ListNamespacedPodAsync("default");
        await cluster.DeleteAsync("rolebinding/dev");
        var refusal = await Assert.ThrowsAsync<HttpOperationException>(() => jo.CoreV1.ListNamespacedPodAsync("default"));
        Assert.Equal(HttpStatusCode.Forbidden, refusal.Response.StatusCode);

        await cluster.DisposeAsync();
        Assert.False(File.Exists(user.KubeconfigPath) || File.Exists(cluster.KubeconfigPath));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => cluster.ListAsync("pods"));

        static async Task<string> WhoAmIAsync(Kubernetes client)
        {
            var info = (await client.AuthenticationV1.CreateSelfSubjectReviewAsync(new V1SelfSubjectReview())).Status.UserInfo;
            return $"{info.Username}: {string.Join(' ', info.Groups)}";
        }
    }

    [Fact]
    public async Task A_controller_and_the_scheduler_can_be_switched_off()
    {
        await using var cluster = await TestCluster.StartAsync(
            Clusters.Whole with { Scheduler = false, DisabledControllers = ["deployment-controller"] });
        const string Spec =
            "{selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {containers: [{name: a, image: a}]}}}";
        await cluster.ApplyAsync($$"""
            { apiVersion: apps/v1, kind: Deployment, metadata: { name: idle }, spec: {{Spec}} }
            ---
            { apiVersion: apps/v1, kind: ReplicaSet, metadata: { name: busy }, spec: {{Spec}} }
            ---
            { apiVersion: v1, kind: Namespace, metadata: { name: new } }
            """, "new");

        await cluster.WaitForAsync("rs/busy", set => (int?)set["status"]?["replicas"] == 1, "new");
        Assert.Null(Assert.Single(await cluster.ListAsync("pods", "new"))["spec"]!["nodeName"]);
        Assert.Null(Assert.Single(await cluster.ListAsync("rs", "new"))["metadata"]!["ownerReferences"]);
    }

    [Fact]
    public async Task Wrong_options_are_refused_by_name()
    {
        await AssertRefusedAsync(new() { DisabledControllers = ["deploymnt"] }, "\"deploymnt\" is not in the list of known controllers");
        await AssertRefusedAsync(new() { ApiServerFlags = ["--no-such-flag=1"] }, "--no-such-flag");
        await Assert.ThrowsAsync<ArgumentOutOfRangeException>(() => TestCluster.StartAsync(new() { Nodes = -1 }));

        static async Task AssertRefusedAsync(TestClusterOptions options, string error) => Assert.Contains(error,
            (await Assert.ThrowsAsync<TestClusterException>(() => TestCluster.StartAsync(options))).Message, StringComparison.Ordinal);
    }

    /// <summary>The library does not know <c>MK_BUNDLE</c>, so <c>MK_TESTING_HOST</c> must agree with it.</summary>
    [Fact]
    public void The_host_is_one_of_the_tested_programs() => Assert.Equal(TestedPrograms.PathOf("mk-testing-host"), HostProgram.Find());

    [Fact]
    public async Task A_host_that_has_died_is_reported_and_replaced()
    {
        var first = HostProcess.StartAsync(HostProgram.Find());
        Assert.Same(await first, await HostProcess.KeepOrStartAsync(first));
        await EndAsync(await first);

        var failure = await Assert.ThrowsAsync<TestClusterException>(
            async () => await (await first).Control.SendAsync(HttpMethod.Get, "/clusters/1/log", null, CancellationToken.None));
        Assert.Contains("The host has exited with code", failure.Message, StringComparison.Ordinal);
        var second = await HostProcess.KeepOrStartAsync(first);
        Assert.False(second.HasExited);
        await EndAsync(second);

        // SIGTERM lets the host delete its folder.
        static async Task EndAsync(HostProcess host)
        {
            using Process process = Process.GetProcessById(host.Id), kill = Process.Start("/bin/sh", ["-c", $"kill {host.Id}"]);
            await process.WaitForExitAsync().WaitAsync(TimeSpan.FromMinutes(5));
        }
    }

    [Fact]
    public async Task A_host_that_does_not_start_is_explained_by_its_output()
    {
        var failure = await Assert.ThrowsAsync<TestClusterException>(() => HostProcess.StartAsync("/bin/sleep"));
        Assert.Matches("(?s)/bin/sleep did not start.*serve", failure.Message);
    }
}
