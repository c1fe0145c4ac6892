using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using MiniKube.Addons.Console.Configuration;
using MiniKube.Addons.Console.Logging;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Addons.Console.Commands;

/// <summary>Runs <c>mk mystery</c> for the page. All state is that of <c>mk</c>, so a mystery can move between page and terminal.</summary>
/// <param name="stopping">Ends a command. Closing the page does not.</param>
internal sealed partial class MysteryCommands(ConsoleOptions options, DrillCommands mk, ILogger log, CancellationToken stopping)
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(20);

    private readonly Lock _gate = new();
    private (string? Record, Task<Answer>? Answer) _status;

    private sealed record Answer(int Status, string Text);

    /// <summary>Answers with what the command prints. The query has its <c>verb</c>, and for <c>start</c> perhaps a <c>name</c>.</summary>
    public async Task ServeAsync(HttpContext http)
    {
        var arguments = Arguments(http.Request.Method, http.Request.Query["verb"].ToString(), http.Request.Query["name"].ToString());
        if (arguments is not null && HttpMethods.IsPost(http.Request.Method))
        {
            var (command, client) = ("mk mystery " + string.Join(' ', arguments), http.Connection.RemoteIpAddress?.ToString() ?? "");
            log.Running(command, client);
        }

        var answer = arguments switch
        {
            null => new Answer(StatusCodes.Status400BadRequest, "There is no such command or mystery"),
            ["status", ..] => await StatusAsync(arguments),
            _ => await RunAsync(arguments),
        };
        http.Response.StatusCode = answer.Status;
        http.Response.ContentType = "text/plain; charset=utf-8";
        await http.Response.WriteAsync(answer.Text, http.RequestAborted);
    }

    /// <summary>The words behind <c>mk mystery</c>; null if the page has no such command.</summary>
    internal static string[]? Arguments(string method, string verb, string name) => (method, verb, name) switch
    {
        ("GET", "list" or "status", "") => [verb, "--output=json"],
        ("POST", "start" or "hint" or "check" or "reveal" or "end", "") => [verb],
        ("POST", "start", _) when Name().IsMatch(name) => [verb, name],
        _ => null,
    };

    /// <summary>Pages ask every second, so <c>mk</c> runs only when its record has changed.</summary>
    private Task<Answer> StatusAsync(string[] arguments)
    {
        var record = RegularFiles.ReadEnd(Path.Combine(options.State, "mystery", "state.json"));
        if (record is null) return Task.FromResult(new Answer(StatusCodes.Status200OK, "null"));
        lock (_gate)
        {
            var hasFailed = _status.Answer is { IsCompletedSuccessfully: true, Result.Status: not StatusCodes.Status200OK };
            if (_status.Record != record || hasFailed) _status = (record, RunAsync(arguments));
            return _status.Answer!;
        }
    }

    private async Task<Answer> RunAsync(string[] arguments)
    {
        List<string> lines = [];
        var error = await mk.RunAsync(["mystery", .. arguments, $"--state={options.State}"], _ => { }, lines.Add, Limit, stopping);
        // A check that does not pass prints its verdict, and has the exit code 1.
        return lines.Count > 0
            ? new Answer(StatusCodes.Status200OK, string.Join('\n', lines))
            : new Answer(StatusCodes.Status409Conflict, error);
    }

    [GeneratedRegex(@"\A[a-z][a-z-]{0,62}\z")]
    private static partial Regex Name();
}
