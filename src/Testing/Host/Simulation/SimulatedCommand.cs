using System.Globalization;
using System.Net.WebSockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Hosting.Streams;
using MiniKube.Node.Kubelet.Server;
using MiniKube.Node.Kubelet.Server.Spdy;
using MiniKube.Node.Simulator.Behaviors;

namespace MiniKube.Testing.Host.Simulation;

/// <summary>Answers <c>pods/exec</c> for a simulated container, over the kubelet's WebSocket and SPDY channels.</summary>
internal sealed class SimulatedCommand(SessionRequest request, CommandAnswer answer, TimeProvider time)
{
    private const int MaxMessageBytes = 32 * 1024;

    /// <summary>Terminals, and WebSocket clients before version 5 of the protocol, never close the input.</summary>
    private static readonly TimeSpan MaxInputPause = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(3);

    private readonly TaskCompletionSource _inputEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private long _inputs;

    /// <exception cref="StatusException">400: the request is not valid, the container does not run, or it has no answer.</exception>
    public static async Task ServeAsync(HttpContext http, RequestedContainer container, TimeProvider time,
        CancellationToken cancellationToken)
    {
        try
        {
            var request = Parse(http.Request.Query);
            if (!container.IsRunning) throw ApiErrors.BadRequest($"container {container.Name} is not running");
            var line = string.Join(' ', request.Command);
            var answer = container.Output.Commands.FirstOrDefault(candidate => candidate.Matches(line))
                ?? throw container.Undeclared($"answer to the command \"{line}\"", "exec", "'{command: \"*\", stdout: TEXT, exitCode: 0}'");
            var command = new SimulatedCommand(request, answer, time);
            if (SpdyUpgrade.IsWanted(http)) await command.OverSpdyAsync(http, cancellationToken);
            else await command.OverWebSocketAsync(http, cancellationToken);
        }
        catch (RequestException e)
        {
            throw new StatusException(ApiErrors.FromResponse(e.Status, []).Status with { Message = e.Message });
        }
        catch (Exception e) when (e is IOException or WebSocketException or InvalidDataException)
        {
            http.Abort();
        }
    }

    /// <summary>The API accepts more spellings of a switch than the kubelet, such as <c>True</c> from Python.</summary>
    private static SessionRequest Parse(IQueryCollection query) => SessionRequest.Parse(new QueryCollection(query
        .Where(item => item.Key == "command" || ListQuery.Flag(query, item.Key))
        .ToDictionary(item => item.Key, item => item.Key == "command" ? item.Value : new("1"), StringComparer.Ordinal)), SessionKind.Exec);

    private async Task OverWebSocketAsync(HttpContext http, CancellationToken cancellationToken)
    {
        if (!WebSocketUpgrade.IsWanted(http)) throw ApiErrors.BadRequest("Upgrade request required");
        var protocol = ChannelProtocol.Choose(WebSocketUpgrade.Offers(http));
        using var socket = await WebSocketUpgrade.AcceptAsync(http, protocol.Name);
        using var channels = new ChannelSocket(socket, protocol);
        await RunAsync(channels, cancellationToken);
    }

    private async Task OverSpdyAsync(HttpContext http, CancellationToken cancellationToken)
    {
        SpdyUpgrade.Require(http, SpdyClient.StreamProtocol);
        await using var stream = await SpdyUpgrade.AcceptAsync(http, SpdyClient.StreamProtocol);
        using var spdy = new SpdyServer(stream);
        var channels = new SpdyChannels(spdy);
        await channels.OpenAsync(request, time, cancellationToken);
        await RunAsync(channels, cancellationToken);
    }

    private async Task RunAsync(IClientChannels client, CancellationToken cancellationToken)
    {
        using var hangUp = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var draining = DrainAsync(client, hangUp.Token);
        try
        {
            // An empty message tells the client that the session is up.
            var first = request.Stdout ? ChannelSocket.Stdout : request.Stderr ? ChannelSocket.Stderr : ChannelSocket.Error;
            await client.SendAsync(first, default, cancellationToken);
            var stdout = request.Tty ? (answer.Stdout + answer.Stderr).Replace("\n", "\r\n", StringComparison.Ordinal) : answer.Stdout;
            if (request.Stdout) await PrintAsync(client, ChannelSocket.Stdout, stdout, cancellationToken);
            if (request.Stderr) await PrintAsync(client, ChannelSocket.Stderr, answer.Stderr, cancellationToken);
            if (request.Stdin) await WaitForEndOfInputAsync(cancellationToken);
            await client.SendAsync(ChannelSocket.Error, ApiJson.Serialize(Verdict()), cancellationToken);
            await client.CloseAsync(cancellationToken);
        }
        finally
        {
            // The client closes first, so that it has read everything.
            hangUp.CancelAfter(CloseTimeout);
            await draining.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private static async Task PrintAsync(IClientChannels client, byte channel, string text, CancellationToken cancellationToken)
    {
        foreach (var part in Encoding.UTF8.GetBytes(text).Chunk(MaxMessageBytes)) await client.SendAsync(channel, part, cancellationToken);
    }

    private async Task DrainAsync(IClientChannels client, CancellationToken cancellationToken)
    {
        while (await client.ReceiveAsync(cancellationToken) is var (channel, data))
        {
            if (channel == ChannelSocket.Stdin) Interlocked.Increment(ref _inputs);
            else if (channel == ChannelSocket.Close && data.Span is [ChannelSocket.Stdin, ..]) _inputEnded.TrySetResult();
        }
    }

    private async Task WaitForEndOfInputAsync(CancellationToken cancellationToken)
    {
        do await _inputEnded.Task.WaitAsync(MaxInputPause, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!_inputEnded.Task.IsCompleted && Interlocked.Exchange(ref _inputs, 0) > 0);
    }

    private Status Verdict()
    {
        var code = answer.ExitCode.ToString(CultureInfo.InvariantCulture);
        return answer.ExitCode == 0 ? new() { Metadata = new(), StatusValue = "Success" } : new()
        {
            Metadata = new(),
            StatusValue = "Failure",
            Reason = "NonZeroExitCode",
            Message = "command terminated with non-zero exit code: "
                + $"error executing command [{string.Join(' ', request.Command)}], exit code {code}",
            Details = new() { Causes = [new() { Reason = "ExitCode", Message = code }] },
        };
    }
}
