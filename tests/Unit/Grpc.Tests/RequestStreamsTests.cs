using Grpc.Core;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Grpc.Tests;

public sealed class RequestStreamsTests
{
    [Fact]
    public async Task A_connection_that_closes_during_a_write_is_unavailable()
    {
        var e = await Assert.ThrowsAsync<RpcException>(() => new AbortedStream().SendAsync("x", CancellationToken.None));
        Assert.Equal(StatusCode.Unavailable, e.StatusCode);
    }

    private sealed class AbortedStream : IClientStreamWriter<string>
    {
        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(string message) => throw new HttpRequestException("The request was aborted.");

        public Task CompleteAsync() => Task.CompletedTask;
    }
}
