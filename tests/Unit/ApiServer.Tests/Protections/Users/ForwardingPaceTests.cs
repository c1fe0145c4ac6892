using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Protections.Users;

namespace MiniKube.ApiServer.Tests.Protections.Users;

public sealed class ForwardingPaceTests
{
    [Fact]
    public async Task A_user_with_many_requests_waits_but_others_do_not()
    {
        var time = new FakeTimeProvider();
        var pace = new ForwardingPace(time);
        Task[] Start(string user) =>
            [.. Enumerable.Range(0, ForwardingPace.PerSecond + 1).Select(_ => pace.WaitAsync(Requests.User(user), default))];

        Task late = Assert.Single(Start("alice"), request => !request.IsCompleted);
        Assert.True(pace.WaitAsync(Requests.User("bob"), default).IsCompleted);
        Assert.DoesNotContain(Start("system:kube-controller-manager"), request => !request.IsCompleted);

        time.Advance(TimeSpan.FromSeconds(1));
        await late.WaitAsync(TimeSpan.FromMinutes(1));
    }
}
