using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.Services;
using static MiniKube.Proxy.Tests.ServiceScenario;

namespace MiniKube.Proxy.Tests;

public sealed class RuleCheckTests
{
    private readonly Kernel _kernel = new();
    private readonly IptablesSync _sync;

    public RuleCheckTests() => _sync = new IptablesSync(_kernel, ["nat"]);

    [Fact]
    public async Task A_change_is_written_while_a_check_reads_and_is_not_taken_for_a_loss()
    {
        await ApplyAsync("10.244.0.2");
        var reading = new TaskCompletionSource();
        _kernel.Delay = reading.Task;
        var check = _sync.LooksIntactAsync(default);

        Assert.True(await ApplyAsync("10.244.0.3") > 0);
        Assert.False(check.IsCompleted);
        reading.SetResult();
        Assert.True(await check);
    }

    [Fact]
    public async Task The_rules_are_read_again_only_after_the_kernel_has_seen_a_change()
    {
        await ApplyAsync("10.244.0.2");
        Assert.True(await _sync.LooksIntactAsync(default));

        _kernel.Saved = "";
        Assert.True(await _sync.LooksIntactAsync(default));
        _kernel.Generation++;
        Assert.False(await _sync.LooksIntactAsync(default));
    }

    private async Task<int> ApplyAsync(string endpoint)
    {
        var rules = Rules([Service("web", new())], Slice("web", Ready(endpoint)));
        var changed = await _sync.ApplyAsync(rules, default);
        _kernel.Saved = Print(rules);
        return changed;
    }

    private static string Print(RuleSet rules) => string.Join('\n',
    [
        .. rules.Table("nat").Chains.Select(chain => $":{chain.Key} - [0:0]"),
        .. rules.Jumps.Where(jump => jump.Table == "nat").Select(jump => $"-A {jump.Chain} {jump.Rule}"),
        .. rules.Table("nat").Chains.SelectMany(chain => chain.Value.Select(rule => $"-A {chain.Key} {rule}")),
    ]);

    private sealed class Kernel : IIptables
    {
        public string Saved { get; set; } = "";

        public Task Delay { get; set; } = Task.CompletedTask;

        public uint? Generation { get; set; } = 1;

        public async Task<string> SaveAsync(string table, CancellationToken cancellationToken)
        {
            var text = Saved;
            await Delay;
            return text;
        }

        public Task RestoreAsync(string script, CancellationToken cancellationToken) => Task.FromResult(Generation++);

        public Task<bool> HasRulesAsync(string table, string chain, CancellationToken cancellationToken) => Task.FromResult(Saved != "");
    }
}
