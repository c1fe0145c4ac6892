using MiniKube.ControlPlane.Store;

namespace MiniKube.Store.Tests.Consensus;

public sealed class ProtocolRangeTests
{
    [Theory]
    [InlineData("1-2")]
    [InlineData("2")]
    [InlineData("2-3")]
    public void Only_the_supported_versions_of_a_range_are_used(string text) =>
        Assert.Equal(new ProtocolRange(2, 2), ProtocolRange.Parse(text));

    [Theory]
    [InlineData("")]
    [InlineData("0")]
    [InlineData("1")]
    [InlineData("3")]
    [InlineData("2-1")]
    [InlineData("1-2-3")]
    [InlineData("-1")]
    [InlineData("one")]
    public void Other_versions_are_refused(string text) => Assert.Null(ProtocolRange.Parse(text));

    [Fact]
    public void The_highest_common_version_is_used()
    {
        Assert.Equal(2, new ProtocolRange(1, 2).Common(new ProtocolRange(2, 5)));
        Assert.Equal(2, ProtocolRange.Release.Common(new ProtocolRange(1, 2)));
        Assert.Null(new ProtocolRange(1, 2).Common(new ProtocolRange(3, 4)));
        Assert.Null(new ProtocolRange(2, 3).Refuse("b", new ProtocolRange(1, 2)));
        Assert.Equal(
            "b supports peer protocol 1, this member 2-3: b is too old", new ProtocolRange(2, 3).Refuse("b", new ProtocolRange(1, 1)));
        Assert.Equal(
            "b supports peer protocol 4, this member 2-3: b is too new", new ProtocolRange(2, 3).Refuse("b", new ProtocolRange(4, 4)));
    }
}
