using MiniKube.Machinery.Api.Rules;
using MiniKube.Node.Proxy.Composition;
using MiniKube.Node.Proxy.Iptables;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Proxy.Tests;

public sealed class MissingTableTests
{
    [Fact]
    public async Task PoliciesAreWrittenEvenIfTheKernelLacksTheRawTable()
    {
        var kernel = new WithoutRaw();
        var sync = new IptablesSync(kernel, PolicyLoop.Tables);
        await Assert.ThrowsAsync<IOException>(() => sync.ApplyAsync(new RuleSet(IpFamily.V4), default));
        Assert.Contains("*mangle", kernel.Written, StringComparison.Ordinal);
    }

    private sealed class WithoutRaw : IIptables
    {
        public string Written { get; private set; } = "";

        public Task<string> SaveAsync(string table, CancellationToken cancellationToken) =>
            table == "raw" ? throw new IOException("no such table") : Task.FromResult("");

        public Task RestoreAsync(string script, CancellationToken cancellationToken) => Task.FromResult(Written += script);

        public Task<bool> HasRulesAsync(string table, string chain, CancellationToken cancellationToken) => Task.FromResult(true);
    }
}
