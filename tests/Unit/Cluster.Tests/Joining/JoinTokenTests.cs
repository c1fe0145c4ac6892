using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;

namespace MiniKube.Cluster.Tests.Joining;

public sealed class JoinTokenTests(MachineFolderFixture machine) : IClassFixture<MachineFolderFixture>
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_token_is_read_back_and_does_not_print_itself(bool isForControlPlane)
    {
        var token = JoinToken.Create(machine.Read("ca.crt"), isForControlPlane);

        Assert.Equal(token.Text, JoinToken.Parse($" {token.Text}\r\n").Text);
        Assert.Equal(isForControlPlane, token.Key is not null);
        Assert.DoesNotContain(token.Secret, token.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_token_that_was_cut_off_is_refused_without_being_repeated()
    {
        var token = JoinToken.Create(machine.Read("ca.crt"), isForControlPlane: true);

        Assert.All([token.Text[..^1], token.Text[1..], token.Bearer, ""], text => Assert.DoesNotContain(token.Secret,
            Assert.Throws<ClusterException>(() => JoinToken.Parse(text)).Message, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_the_pinned_certificate_of_a_bundle_is_trusted()
    {
        var (own, other) = (machine.Read("ca.crt"), machine.Read("front-proxy-ca.crt"));
        var token = JoinToken.Create(own, isForControlPlane: false);

        Assert.Equal(own.Trim(), token.FindAuthority(other + "\n" + own)?.Trim());
        Assert.Null(token.FindAuthority(other));
    }
}
