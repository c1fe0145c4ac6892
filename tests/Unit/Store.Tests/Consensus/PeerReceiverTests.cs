using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using MiniKube.ControlPlane.Store.Consensus.Peers;

namespace MiniKube.Store.Tests.Consensus;

public sealed class PeerReceiverTests
{
    [Fact]
    public async Task A_TLS_connection_that_is_aborted_is_not_an_error()
    {
        var pipe = new Pipe();
        await pipe.Writer.CompleteAsync(new IOException("The read operation failed.", new ConnectionAbortedException()));
        var connection = new Connection { Transport = new Ends(pipe.Reader, pipe.Writer) };

        await new PeerReceiver(null!, 0).Use(_ => Task.CompletedTask)(connection);

        Assert.True(connection.IsAborted);
    }

    private sealed record Ends(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class Connection : DefaultConnectionContext
    {
        public bool IsAborted { get; private set; }

        public override void Abort(ConnectionAbortedException abortReason) => IsAborted = true;
    }
}
