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

    public async Task InitializeAsync()
    {
        await _node.CreateAsync();
        await _sync.ApplyAsync(Table("old"), default);
        await NftAsync($"add element {Name} clients {{ 192.0.2.1 }}; add chain {Name} other; add rule {Name} other goto old");
    }

    public Task DisposeAsync() => _node.RemoveAsync();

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

    private static NftTable Table(string chain)
    {
        var table = new NftTable(Name);
        table.Declare("set", "clients", "type ipv4_addr");
        table.AddHook("input", "type filter hook input priority 0", table.AddChain(chain, "counter"));
        return table;
    }

    private Task<string> NftAsync(string commands) => _node.RequireAsync("nft", [commands], null, default);
}
