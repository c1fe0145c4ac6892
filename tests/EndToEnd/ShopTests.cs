using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The example in deploy/examples/shop, as its README describes it.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ShopTests(LocalClusterFixture cluster)
{
    private const string Shop = "$(kubectl -n shop get service frontend -o jsonpath={.status.loadBalancer.ingress[0].ip})";

    [Fact]
    public async Task The_shop_sells_and_keeps_its_orders_without_one_node()
    {
        await cluster.EnsureHealthyAsync();
        (await cluster.KubectlAsync($"apply -f {LocalClusterFixture.Root}/deploy/examples/shop")).MustSucceed();
        await SaysAsync("kubectl -n shop get pods | grep -c ' 1/1 .*Running'", "21");
        await SaysAsync($"curl -s -m 20 {Shop}", "cake=5");
        await SaysAsync($"curl -s -m 20 {Shop}/?buy=tea", "accepted order-tea-paid-3");
        await SaysAsync($"curl -s -m 20 {Shop}/?orders", "order-tea");
        await SaysAsync("kubectl -n shop exec deploy/frontend -- sh -c '. /shop/library; ask database-0.database || echo closed'",
            "closed");

        // The address of the load balancer can take a minute to move to another node, so this uses the node port.
        var port = (await cluster.KubectlAsync("-n shop get service frontend -o jsonpath={.spec.ports[0].nodePort}")).MustSucceed().Output;
        var url = $"http://{NodeNetwork.Local.NodeIp(1)}:{port}";
        (await cluster.MkAsync("kill node-2")).MustSucceed();
        await SaysAsync($"curl -s -m 10 {url}/?buy=cake; curl -s -m 10 {url}/?orders | paste -sd' '", "order-cake", "order-tea");

        (await cluster.MkAsync("start node-2")).MustSucceed();
        (await cluster.KubectlAsync("delete namespace shop --timeout=300s")).MustSucceed();
    }

    /// <summary>Repeats a script until its last line contains all texts.</summary>
    private Task SaysAsync(string script, params string[] texts) => Shell.UntilAsync($"{texts[0]} from {script}", async () =>
    {
        var result = await cluster.ShellAsync(script);
        var last = result.Output.TrimEnd().Split('\n')[^1];
        return (texts.All(t => last.Contains(t, StringComparison.Ordinal)), result.Output + result.Error);
    });
}
