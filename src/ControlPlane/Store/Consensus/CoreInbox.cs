using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using MiniKube.Machinery.Raft;

namespace MiniKube.ControlPlane.Store.Consensus;

/// <summary>
/// All input of the core loop, from any thread. The disk writer and the applier report progress through counters, because they do so for
/// every round of entries and finish their work in the order given.
/// </summary>
internal sealed class CoreInbox(ILoopThread thread)
{
    // Commands and proposals are bounded by what the core has under way and by the callers that wait.
    private readonly Channel<Message> _messages = Channel.CreateBounded<Message>(new BoundedChannelOptions(4096) { SingleReader = true });
    private readonly ConcurrentQueue<PendingProposal> _proposals = new();
    private readonly ConcurrentQueue<CoreCommand> _commands = new();
    private int _stored;
    private ulong _applied;

    /// <summary>Index of the last entry that the state machine has applied.</summary>
    public ulong Applied => Volatile.Read(ref _applied);

    public void Propose(PendingProposal proposal)
    {
        _proposals.Enqueue(proposal);
        thread.TurnAfterQueuedWork();
    }

    /// <param name="more">Another message follows at once.</param>
    public async ValueTask ReceiveAsync(Message message, bool more, CancellationToken cancellationToken)
    {
        if (!_messages.Writer.TryWrite(message))
        {
            thread.Wake();
            await _messages.Writer.WriteAsync(message, cancellationToken);
        }

        if (!more) RunTurn();
    }

    public void Post(CoreCommand command)
    {
        _commands.Enqueue(command);
        thread.Wake();
    }

    /// <summary>The state of the core.</summary>
    public Task<RaftStatus> DescribeAsync(CancellationToken cancellationToken)
    {
        var answer = new TaskCompletionSource<RaftStatus>(TaskCreationOptions.RunContinuationsAsynchronously);
        Post(new CoreCommand.Describe(answer));
        return answer.Task.WaitAsync(cancellationToken);
    }

    /// <summary>The next <see cref="DiskWork.Store"/> is durable. <see cref="RunTurn"/> or <see cref="Wake"/> must follow.</summary>
    public void Stored() => Interlocked.Increment(ref _stored);

    /// <summary>The state machine has applied everything up to an index.</summary>
    /// <param name="isBehind">More batches are waiting, so the core may be holding back further ones. Otherwise the report can wait for
    /// the next turn.</param>
    public void AppliedTo(ulong index, bool isBehind)
    {
        Volatile.Write(ref _applied, index);
        if (isBehind) thread.Wake();
    }

    public void Wake() => thread.Wake();

    /// <summary>Runs a turn of the loop on this thread, which costs less than waking another one.</summary>
    public void RunTurn() => thread.TurnHere();

    /// <summary>How many more pieces of work have become durable since the last call.</summary>
    public int TakeStored() => Interlocked.Exchange(ref _stored, 0);

    public bool TryTake([NotNullWhen(true)] out CoreCommand? command) => _commands.TryDequeue(out command);

    public bool TryTake([NotNullWhen(true)] out Message? message) => _messages.Reader.TryRead(out message);

    public bool TryTake([NotNullWhen(true)] out PendingProposal? proposal) => _proposals.TryDequeue(out proposal);
}
