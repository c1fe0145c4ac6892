using MiniKube.Node.Proxy.LoadBalancers;

namespace MiniKube.Proxy.Tests.LoadBalancers;

public sealed class AddressElectionTests
{
    private const string Address = "192.0.2.64", Low = "02:00:00:00:00:01", High = "02:00:00:00:00:02";

    [Fact]
    public void A_node_probes_before_it_takes_an_address_and_then_announces_it_every_second() =>
        Assert.Matches("^P{3,6}A(WWWA)+W*$", Steps(new AddressElection(Address, Low, isHeld: false), 30));

    [Fact]
    public void A_restarted_proxy_keeps_its_address_without_probing() =>
        Assert.Equal("AWWWA", Steps(new AddressElection(Address, High, isHeld: true), 5));

    [Fact]
    public void A_node_leaves_the_address_to_a_holder_until_that_falls_silent()
    {
        var election = new AddressElection(Address, Low, isHeld: false);
        for (var second = 0; second < 5; second++)
        {
            election.Hear(High);
            Assert.Equal("WWWW", Steps(election, 4));
        }
        Assert.Matches("^WP{3,6}A", Steps(election, 8));
    }

    [Theory]
    [InlineData(Low, High, "A")]
    [InlineData(High, Low, "W")]
    public void Of_two_holders_the_lower_MAC_address_answers_at_once_and_the_other_gives_way(string own, string other, string step)
    {
        var election = new AddressElection(Address, own, isHeld: true);
        election.Advance();
        election.Hear(other);
        Assert.Equal((step, own == Low), (Steps(election, 1), election.IsHeld));
    }

    [Fact]
    public void The_addresses_of_a_pool_are_spread_over_the_nodes()
    {
        var leads = Enumerable.Range(64, 16).Select(n => Math.Sign(Probes($"192.0.2.{n}", Low) - Probes($"192.0.2.{n}", High)));
        Assert.Superset(new HashSet<int> { -1, 1 }, leads.ToHashSet());

        static int Probes(string address, string mac) => Steps(new AddressElection(address, mac, isHeld: false), 8).Count(s => s == 'P');
    }

    /// <summary>The first letter of each step.</summary>
    private static string Steps(AddressElection election, int ticks) =>
        string.Concat(Enumerable.Range(0, ticks).Select(_ => $"{election.Advance()}"[0]));
}
