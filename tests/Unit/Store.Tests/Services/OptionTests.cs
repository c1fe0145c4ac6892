using MiniKube.ControlPlane.Store;

namespace MiniKube.Store.Tests.Services;

/// <summary>An option that the store cannot honour is refused by name.</summary>
public sealed class OptionTests
{
    [Theory]
    [InlineData("--auto-compaction-retention=1d")]
    [InlineData("--auto-compaction-retention=0.5")]
    [InlineData("--auto-compaction-retention=-1h")]
    [InlineData("--auto-compaction-retention=99999999999")]
    [InlineData("--auto-compaction-retention=10k", "--auto-compaction-mode=revision")]
    public void The_first_flag_is_refused(params string[] flags) =>
        Assert.Contains(flags[0].Split('=')[0], StoreFlags.Bind(flags).Options!.Validate(), StringComparison.Ordinal);

    [Theory]
    [InlineData("--auto-compaction-retention=")]
    [InlineData("--auto-compaction-retention=30m")]
    [InlineData("--auto-compaction-retention=10000", "--auto-compaction-mode=revision")]
    public void The_flags_are_accepted(params string[] flags) => Assert.Null(StoreFlags.Bind(flags).Options!.Validate());
}
