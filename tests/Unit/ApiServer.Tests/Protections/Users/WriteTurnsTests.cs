using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Protections.Users;

namespace MiniKube.ApiServer.Tests.Protections.Users;

public sealed class WriteTurnsTests
{
    private const int Writes = 20;
    private const string Account = "system:serviceaccount:a:one";

    private readonly WriteTurns _turns = new(processors: 2, new FakeTimeProvider());

    [Theory]
    [InlineData("alice", 1, 16)]
    [InlineData("alice", 2, 2)]
    [InlineData("alice", 3, 2)]
    [InlineData("alice", 4, 1)]
    [InlineData("alice", 0, Writes)]
    [InlineData("system:kube-scheduler", 1, Writes)]
    public void The_number_of_concurrent_writes_depends_on_their_cost(string user, int seats, int expected) =>
        Assert.Equal(expected, Flood(user, "a", seats));

    [Theory]
    [InlineData("bob", "a", 1, 16)]
    [InlineData("bob", "a", 2, 2)]
    [InlineData("bob", "a", 4, 1)]
    [InlineData("system:serviceaccount:a:two", "a", 1, 0)]
    [InlineData(Account, "b", 1, 16)]
    [InlineData(Account, "b", 2, 2)]
    [InlineData(Account, "b", 4, 1)]
    public void A_flood_delays_only_its_own_user_in_its_namespace(string user, string ns, int seats, int expected)
    {
        Flood(Account, "a", seats);

        Assert.Equal(expected, Flood(user, ns, seats));
    }

    /// <summary>Submits writes that never finish, and returns how many have started.</summary>
    private int Flood(string user, string ns, int seats)
    {
        var context = Requests.Context(new InMemoryObjects(), "", "configmaps", ns: ns, user: Requests.User(user));
        int started = 0;
        for (int i = 0; i < Writes; i++)
            _ = _turns.RunAsync(context, seats, WriteAsync);
        return started;

        Task WriteAsync()
        {
            started++;
            return new TaskCompletionSource().Task;
        }
    }
}
