using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Pods find Services by name.</summary>
[Collection(ClusterCollection.Name)]
public sealed class DnsTests(LocalClusterFixture cluster)
{
    [Fact]
    public async Task Pods_resolve_names_of_services_and_follow_changes()
    {
        await cluster.ExampleAsync();
        (await cluster.KubectlAsync("get pods -n kube-system -l k8s-app=kube-dns")).MustSucceed().MustSay("Running");
        await Shell.UntilAsync("names", async () =>
        {
            var answer = await InPodAsync("nslookup kubernetes.default.svc.cluster.local");
            return (answer.Output.Contains("10.96.0.1", StringComparison.Ordinal), answer.Output + answer.Error);
        });
        (await InPodAsync("wget -qO- http://web/")).MustSucceed().MustSay("version 1");
        (await InPodAsync("wget -qO- -T30 http://web.default/")).MustSucceed().MustSay("version 1");
        (await InPodAsync("nslookup -type=a node-2.")).MustSucceed().MustSay($"Address: {NodeNetwork.Local.NodeIp(2)}");

        (await cluster.KubectlAsync("create service clusterip late --clusterip=10.96.0.99 --tcp=80")).MustSucceed();
        await Shell.UntilAsync("the name of a new Service", async () =>
        {
            var answer = await InPodAsync("nslookup late.default.svc.cluster.local");
            return (answer.Output.Contains("10.96.0.99", StringComparison.Ordinal), answer.Output + answer.Error);
        });
        (await cluster.KubectlAsync("delete service late")).MustSucceed();
    }

    [Fact]
    public async Task Pods_resolve_the_names_of_coredns_custom()
    {
        await cluster.ExampleAsync();
        (await cluster.KubectlAsync("create configmap coredns-custom -n kube-system "
            + "--from-literal=a.override='rewrite name api.office.test kubernetes.default.svc.cluster.local'")).MustSucceed();
        await Shell.UntilAsync("the rewritten name", async () =>
        {
            var answer = await InPodAsync("nslookup -type=a api.office.test.");
            return (answer.Output.Contains("Address: 10.96.0.1\n", StringComparison.Ordinal), answer.Output + answer.Error);
        });
        (await cluster.KubectlAsync("delete configmap coredns-custom -n kube-system")).MustSucceed();
    }

    private Task<ToolResult> InPodAsync(string command) => cluster.KubectlAsync($"exec deployment/web -- {command}");
}
