using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Cluster.Addons;

namespace MiniKube.Integration.Tests.Hosting;

/// <summary>The changes of metrics-server's manifest, merged into our add-on by a real API server.</summary>
public sealed class AddonHandoverTests
{
    private const string Workload = "/apis/apps/v1/namespaces/kube-system/deployments/metrics-server";
    private const string Api = "/apis/apiregistration.k8s.io/v1/apiservices/v1beta1.metrics.k8s.io";
    private const string Head = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: metrics-server}\nspec:\n  ";

    [Fact]
    public async Task A_changed_add_on_is_restored_and_a_replaced_one_stays()
    {
        await using var cluster = new HostedControlPlane();
        await cluster.StartAsync();
        await cluster.ListAsync("/api/v1/namespaces?fieldSelector=metadata.name=kube-system", found => found.Length == 1);
        await InstallAsync(cluster);

        await cluster.ApplyAsync(Workload, Head + "strategy: {rollingUpdate: {maxUnavailable: 0}}");
        Assert.Equal("1", $"{(await InstallAsync(cluster)).Strategy!.RollingUpdate!.MaxUnavailable}");

        await cluster.ApplyAsync(Workload, Head + "template: {spec: {containers: [{name: metrics-server, image: theirs, args: [--v=1]}]}}");
        var pod = (await InstallAsync(cluster)).Template!.Spec!;
        Assert.True(pod.Containers is [{ Image: "theirs", Command: null, Args: ["--v=1"], StartupProbe: null }]);
        Assert.Empty(pod.Volumes ?? []);

        const string Both = """{"spec": {"caBundle": "QQ==", "insecureSkipTLSVerify": true}}""";
        (await cluster.SendAsync(HttpMethod.Patch, Api, Both, "application/merge-patch+json")).EnsureSuccess();
        Assert.Null((await cluster.Client.Resource<APIService>().GetAsync(null, "v1beta1.metrics.k8s.io", default)).Spec!.CaBundle);
    }

    private static async Task<DeploymentSpec> InstallAsync(HostedControlPlane cluster)
    {
        var image = new ProgramImage("docker.io/library/mk-addons:1", "/dotnet", []);
        Assert.Empty(await new AddonInstaller(cluster.Client, image, "/volumes", TimeProvider.System).ApplyAsync(default));
        return (await cluster.Client.Resource<Deployment>().GetAsync("kube-system", "metrics-server", default)).Spec!;
    }
}
