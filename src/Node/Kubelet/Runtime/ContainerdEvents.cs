using System.Runtime.CompilerServices;
using Containerd.Events;
using Containerd.Events.V1;
using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using Grpc.Net.Client;
using MiniKube.Machinery.Grpc.Client;

namespace MiniKube.Node.Kubelet.Runtime;

/// <summary>containerd's own event stream, on the socket that also serves the CRI. Only the first process of a container
/// counts: processes of exec sessions and probes come and go unseen.</summary>
public sealed class ContainerdEvents(GrpcChannel channel, TimeProvider time) : IRuntimeEvents
{
    private const string Greeting = "/kubelet/subscribed";
    private static readonly string[] Topics = ["/tasks/start", "/tasks/exit", "/tasks/oom", Greeting];
    private static readonly TimeSpan GreetingPause = TimeSpan.FromMilliseconds(100);
    private readonly Containerd.Events.V1.Events.EventsClient _client = new(channel);

    public async IAsyncEnumerable<RuntimeEvent> SubscribeAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var request = new SubscribeRequest();
        request.Filters.AddRange(Topics.Select(t => $"namespace=={ContainerdNamespace.Name},topic==\"{t}\""));
        using var call = _client.Subscribe(request, new CallOptions(cancellationToken: cancellationToken));
        using var heard = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var greeting = GreetAsync(heard.Token);
        try
        {
            while (await MoveAsync(call.ResponseStream, cancellationToken))
            {
                if (!heard.IsCancellationRequested)
                {
                    await heard.CancelAsync();
                    yield return new RuntimeEvent(RuntimeEventKind.Subscribed, "");
                }
                if (Read(call.ResponseStream.Current) is { } happened) yield return happened;
            }
        }
        finally
        {
            await heard.CancelAsync();
            await greeting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        throw new RuntimeException("Unavailable", "the event stream ended");
    }

    /// <summary>The event in an envelope, or null when it concerns no container's first process.</summary>
    public static RuntimeEvent? Read(Envelope envelope)
    {
        switch (envelope.Topic)
        {
            case "/tasks/start":
                return new RuntimeEvent(RuntimeEventKind.Started, Parse(envelope.Event, TaskStart.Parser).ContainerId);
            case "/tasks/oom":
                return new RuntimeEvent(RuntimeEventKind.OutOfMemory, Parse(envelope.Event, TaskOOM.Parser).ContainerId);
            case "/tasks/exit":
                var exit = Parse(envelope.Event, TaskExit.Parser);
                return exit.Id.Length == 0 || exit.Id == exit.ContainerId
                    ? new RuntimeEvent(RuntimeEventKind.Exited, exit.ContainerId)
                    : null;
            default:
                return null;
        }
    }

    // containerd answers a subscription with its first event only, so the kubelet publishes one itself until something is heard.
    private async Task GreetAsync(CancellationToken heard)
    {
        var request = new PublishRequest { Topic = Greeting, Event = Any.Pack(new Empty()) };
        while (!heard.IsCancellationRequested)
        {
            using var call = _client.PublishAsync(request, new CallOptions([ContainerdNamespace.Header], cancellationToken: heard));
            await ((Task)call.ResponseAsync).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.Delay(GreetingPause, time, heard);
        }
    }

    private static T Parse<T>(Any any, MessageParser<T> parser) where T : IMessage<T> => parser.ParseFrom(any.Value);

    private static async Task<bool> MoveAsync(IAsyncStreamReader<Envelope> stream, CancellationToken cancellationToken)
    {
        try
        {
            return await stream.MoveNext(cancellationToken);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new RuntimeException(e.StatusCode.ToString(), e.Status.Detail, e);
        }
    }
}
