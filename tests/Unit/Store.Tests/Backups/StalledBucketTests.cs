using System.Net;
using System.Net.Sockets;
using MiniKube.ControlPlane.Store.Backups.S3;

namespace MiniKube.Store.Tests.Backups;

public sealed class StalledBucketTests
{
    [Theory]
    [InlineData(200)]
    [InlineData(403)]
    public async Task A_listing_whose_body_never_arrives_can_be_cancelled(int status)
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        var settings = new BucketSettings { Endpoint = $"http://{server.LocalEndpoint}", AccessKeyId = "a", SecretAccessKey = "b" };
        using var bucket = new Bucket(new BucketAddress("bucket", ""), settings);
        using var stop = new CancellationTokenSource();
        var listing = bucket.ListAsync(stop.Token);
        using var client = await server.AcceptSocketAsync(CancellationToken.None);
        await client.ReceiveAsync(new byte[4096], CancellationToken.None);
        var head = System.Text.Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\nContent-Length: 100\r\n\r\n<");
        await client.SendAsync(head, CancellationToken.None);

        // The result is the same if the client has not begun to read the body by then.
        stop.CancelAfter(TimeSpan.FromSeconds(1));

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => listing.WaitAsync(TimeSpan.FromMinutes(5), CancellationToken.None));
    }
}
