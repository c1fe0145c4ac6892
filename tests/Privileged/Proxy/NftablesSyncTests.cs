using MiniKube.Node.Proxy.Commands;
using MiniKube.Node.Proxy.Nftables;

namespace MiniKube.Proxy.Tests;

/// <summary>The kernel refuses to delete the chain <c>old</c> while a rule that the sync does not know leads to it.</summary>
public sealed class NftablesSyncTests : IAsyncLifetime
{
    private const string Name = "ip test";
    private readonly TestNode _node = new();
    private readonly NftablesSync _sync;

    public NftablesSyncTests() => _sync = new NftablesSync(_node, Name);

    public async ValueTask InitializeAsync()
    {
        await _node.CreateAsync();
        await _sync.ApplyAsync(Table("old"), default);
        await NftAsync($"add element {Name} clients {{ 192.0.2.1 }}; add chain {Name} other; add rule {Name} other goto old");
    }

    public async ValueTask DisposeAsync() => await _node.RemoveAsync();

    [Theory]
    [InlineData("old", "new")]
    [InlineData("new", "old")]
    public async Task A_failed_cleanup_keeps_the_sets_and_is_tried_again(string wanted, string unused)
    {
        await _sync.ApplyAsync(Table("new"), default);
        Assert.False(await _sync.LostRulesAsync(default));
        await NftAsync($"flush chain {Name} other");
        await _sync.ApplyAsync(Table(wanted), default);

        var held = await NftAsync("list ruleset");
        Assert.Matches($"(?s)192.0.2.1.*chain {wanted} {{\\s+counter", held);
        Assert.DoesNotContain($"chain {unused}", held, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_table_is_replaced_after_a_second_failure()
    {
        await _sync.ApplyAsync(Table("new"), default);
        await Assert.ThrowsAsync<CommandException>(() => _sync.ApplyAsync(Table("new"), default));
        await _sync.ApplyAsync(Table("new"), default);
        Assert.DoesNotContain("chain old", await NftAsync("list ruleset"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Edits_of_single_chains_and_maps_are_undone_and_remembered_clients_stay()
    {
        var table = new NftRules("10.244.0.0/16").Build([], 10256, []);
        table.Declare("set", "affinity", "type ipv4_addr; flags dynamic,timeout; timeout 1h");
        table.AddElement("service-nodeports", "tcp . 30000", "goto health-check");
        var sync = new NftablesSync(_node, "ip kube-proxy");
        await sync.ApplyAsync(table, default);
        await NftAsync("add element ip kube-proxy affinity { 192.0.2.5 }");
        var before = await ListAsync();

        await NftAsync("flush chain ip kube-proxy services; flush map ip kube-proxy service-nodeports");
        await NftAsync("add element ip kube-proxy cluster-ips { 192.0.2.6 }");
        for (var i = 0; i < NftablesSync.ChecksPerRewrite; i++)
        {
            Assert.False(await sync.LostRulesAsync(default));
        }

        Assert.Equal(before, await ListAsync());

        Task<string> ListAsync() => _node.RequireAsync("nft", ["--stateless", "list table ip kube-proxy"], null, default);
    }

    private static NftTable Table(string chain)
    {
        var table = new NftTable(Name);
        table.Declare("set", "clients", "type ipv4_addr");
        table.AddHook("input", "type filter hook input priority 0", table.AddChain(chain, "counter"));
        return table;
    }

    private Task<string> NftAsync(string commands) => _node.RequireAsync("nft", [commands], null, default);
}
