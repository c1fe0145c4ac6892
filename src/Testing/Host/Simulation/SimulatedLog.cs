using System.Globalization;
using System.IO.Pipelines;
using System.Text;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Server;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>Sends the log of a simulated container. Its lines have the time at which the container started, except for those that are
/// added while the client follows it.</summary>
internal sealed class SimulatedLog
{
    private const string StampFormat = "yyyy-MM-dd'T'HH:mm:ss.fffffff'00Z '";

    /// <summary>As the kubelet, which looks at the file this often.</summary>
    private static readonly TimeSpan FollowPause = TimeSpan.FromMilliseconds(200);

    private readonly RequestContext _context;
    private readonly RequestedContainer _container;
    private readonly LogOptions _options;
    private readonly DateTimeOffset _started;
    private string[] _lines;
    private long _bytesLeft;

    private SimulatedLog(RequestContext context, RequestedContainer container, LogOptions options)
    {
        (_context, _container, _options, _bytesLeft) = (context, container, options, options.LimitBytes ?? long.MaxValue);
        (_started, var isEarlier) = FindRun(container, options.Previous);
        _lines = Lines((isEarlier ? container.Output.PreviousLog : null) ?? container.Output.Log
            ?? throw container.Undeclared("log", "log", "TEXT"));
    }

    /// <exception cref="StatusException">400: the container has not run, or has no log.</exception>
    public static async Task ServeAsync(SubresourceRequest request, RequestedContainer container, CancellationToken cancellationToken)
    {
        var (http, log) = (request.Http, new SimulatedLog(request.Context, container, Options(request)));
        if (!WebSocketUpgrade.IsWanted(http))
        {
            await log.CopyAsync(http.Response.Body, cancellationToken);
            return;
        }

        var pipe = new Pipe();
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var answer = new HttpResponseMessage { Content = new StreamContent(pipe.Reader.AsStream()) };
        var filling = log.FillAsync(pipe.Writer, stop.Token);
        await LogSocket.StreamAsync(answer, http, LogSocket.ChooseProtocol(http), cancellationToken);
        await stop.CancelAsync();
        await filling.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private static LogOptions Options(SubresourceRequest request)
    {
        try
        {
            return LogOptions.Parse(request.Http.Request.Query, request.Context.Time.GetUtcNow());
        }
        catch (FormatException e)
        {
            throw ApiErrors.BadRequest(e.Message, e);
        }
    }

    /// <summary>A container that waits for its restart shows the log of its earlier run.</summary>
    private static (DateTimeOffset Started, bool IsEarlier) FindRun(RequestedContainer container, bool previous)
    {
        var state = container.Status?.State;
        if (!previous && (state?.Running?.StartedAt ?? state?.Terminated?.StartedAt) is { } current) return (current.Value, false);
        if (container.Status?.LastState?.Terminated?.StartedAt is { } earlier) return (earlier.Value, true);
        throw ApiErrors.BadRequest(previous
            ? $"previous terminated {container.Description} not found"
            : $"{container.Description} is waiting to start: {state?.Waiting?.Reason ?? "ContainerCreating"}");
    }

    private static string[] Lines(string text) => text.Length == 0 ? [] : (text.EndsWith('\n') ? text[..^1] : text).Split('\n');

    private async Task FillAsync(PipeWriter pipe, CancellationToken cancellationToken)
    {
        await using var output = pipe.AsStream();
        await CopyAsync(output, cancellationToken);
    }

    private async Task CopyAsync(Stream output, CancellationToken cancellationToken)
    {
        var tail = (int)Math.Min(_options.TailLines ?? long.MaxValue, _lines.Length);
        await WriteAsync(output, _lines[^tail..], _started, cancellationToken);
        var follows = _options is { Follow: true, Previous: false } && _container.IsRunning;
        while (follows && _bytesLeft > 0)
        {
            await Task.Delay(FollowPause, _context.Time, cancellationToken);
            if (await ReadAgainAsync(cancellationToken) is not { } now) return;
            follows = now.IsRunning;
            if (now.Output.Log is not { } text) continue;
            (var sent, _lines) = (_lines, Lines(text));
            await WriteAsync(output, _lines[_lines.AsSpan().CommonPrefixLength(sent)..], _context.Time.GetUtcNow(), cancellationToken);
        }
    }

    /// <returns>Null if the pod is gone, or the container has been restarted.</returns>
    private async Task<RequestedContainer?> ReadAgainAsync(CancellationToken cancellationToken)
    {
        var stored = await _context.Objects.FindAsync(_context.Resource, _container.Pod.Namespace, _container.Pod.Name, cancellationToken);
        var now = stored is null ? null : _container with { Pod = stored.As<Pod>() };
        return now?.Status?.ContainerID == _container.Status?.ContainerID ? now : null;
    }

    private async Task WriteAsync(Stream output, string[] lines, DateTimeOffset time, CancellationToken cancellationToken)
    {
        var isLeftOut = time < _options.Since || _options.Stream == "Stderr";
        var stamp = _options.Timestamps ? time.UtcDateTime.ToString(StampFormat, CultureInfo.InvariantCulture) : "";
        var bytes = isLeftOut ? [] : Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => $"{stamp}{line}\n")));
        var length = (int)Math.Min(bytes.Length, _bytesLeft);
        _bytesLeft -= length;
        if (length > 0) await output.WriteAsync(bytes.AsMemory(0, length), cancellationToken);
        await output.FlushAsync(cancellationToken);
    }
}
