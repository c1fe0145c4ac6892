using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Protections.Users;

namespace MiniKube.ApiServer.Tests.Protections.Users;

public sealed class SlowReadersTests
{
    private const long Limit = SlowReaders.BytesPerUser;
    private readonly SlowReaders _readers = new(TimeProvider.System);

    [Fact]
    public void Only_the_slow_responses_beyond_the_limit_of_their_user_are_aborted()
    {
        Reader[] all = [Open("ann", 5 * Limit), Open("ann", 1), Open("ann", 0), Open("bob", Limit / 2), Open("bob", Limit / 2)];

        Check(SlowReaders.ChecksUntilSlow - 1);
        Assert.DoesNotContain(all, r => r.IsAborted);
        Check(1);

        Assert.Equal([false, true, false, false, false], all.Select(r => r.IsAborted));
    }

    [Fact]
    public void A_response_that_has_ended_does_not_count()
    {
        Open("ann", Limit).Registration!.Dispose();
        Reader next = Open("ann", Limit);

        Check(SlowReaders.ChecksUntilSlow);

        Assert.False(next.IsAborted);
    }

    private void Check(int times)
    {
        for (int i = 0; i < times; i++)
            _readers.Check();
    }

    private Reader Open(string user, long bytes)
    {
        var (http, reader) = (new DefaultHttpContext(), new Reader());
        http.Features.Set<IHttpRequestLifetimeFeature>(reader);
        var request = new ApiRequest(http, default, Requests.Context(new InMemoryObjects(), "", "pods", user: Requests.User(user)), []);
        reader.Registration = _readers.Track(request, () => bytes);
        return reader;
    }

    private sealed class Reader : IHttpRequestLifetimeFeature
    {
        public IDisposable? Registration { get; set; }

        public bool IsAborted { get; private set; }

        public CancellationToken RequestAborted { get; set; }

        public void Abort() => IsAborted = true;
    }
}
