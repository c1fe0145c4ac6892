using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;

namespace MiniKube.ApiServer.Tests.Backends.Kubelets;

public sealed class LogSocketTests
{
    [Fact]
    public async Task A_flood_of_pings_is_not_read_at_full_speed()
    {
        byte[] ping = [0x89, 0x80, 0, 0, 0, 0];
        using var client = new Client([.. Enumerable.Repeat(ping, 100_000).SelectMany(bytes => bytes)]);
        var http = new DefaultHttpContext();
        http.Features.Set<IHttpUpgradeFeature>(client);
        using var emptyLog = new HttpResponseMessage();

        await LogSocket.StreamAsync(emptyLog, http, "", default);

        Assert.InRange(client.Position, 0, client.Length / 2);
    }

    /// <summary>Has sent everything already, and discards what it gets.</summary>
    private sealed class Client(byte[] sent) : MemoryStream(sent), IHttpUpgradeFeature
    {
        public bool IsUpgradableRequest => true;

        public Task<Stream> UpgradeAsync() => Task.FromResult<Stream>(this);

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) => default;

        protected override void Dispose(bool disposing)
        {
            // The test reads the position afterwards.
        }
    }
}
