using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands.Faults;

/// <summary><c>mk fault</c>: faults for one client of a simulated cluster, through its routes below <c>/testing/faults</c>.</summary>
internal static class FaultCommand
{
    private const string Route = "/testing/faults";

    private const string AddHelp = """
        Add a fault for one client

        Faults:
          lag            its watches get their events late
          rewind         its watches end, and it lists an older state
          expire         its watches get no events, and end with 410 when the fault is cleared
          silence        its watches stay open and get nothing
          lose-response  a write is applied but not answered
          hold-response  a write is applied, and answered when the fault is cleared
          conflict       a write that names a resourceVersion gets 409
          throttle       requests get 429 with Retry-After
          unavailable    requests get 503
          crash          a write is applied, and then nothing of the client gets through

        Examples:
          mk fault add lag --serviceaccount=shop:operator --resource=pods --delay=2s
          mk fault add expire --serviceaccount=shop:operator --duration=30s
          mk fault add conflict --user=alice --resource=deploy/status --times=2
          mk fault add crash --user=kubernetes-admin --user-agent=manager --at-write=3
        """;

    private static readonly string[] Kinds =
        ["lag", "rewind", "expire", "silence", "lose-response", "hold-response", "conflict", "throttle", "unavailable", "crash"];

    /// <summary>The cluster is chosen by a kubeconfig, so only the server's answer shows that this is not met.</summary>
    private static readonly Need Simulation =
        new(ClusterFeatures.ClientFaults, "faults exist only in simulated ones; run: mk up --simulated");

    public static Command Build() =>
        new Command("fault", "Make things go wrong for one client of a simulated cluster") { Add(), List(), Clear() }.Requires(Simulation);

    /// <summary>For completion.</summary>
    public static async Task<IEnumerable<string>> IdsAsync(ApiSession session, CancellationToken cancellationToken) =>
        OutputOption.Items(await SendAsync(session, HttpMethod.Get, "", null, cancellationToken)).Select(fault => $"{fault["id"]}");

    private static Command Add()
    {
        var kind = new Argument<string>("FAULT") { Description = "one of the faults above", HelpName = "FAULT" };
        kind.CompletionSources.Add(Kinds);
        var user = new Option<string?>("--user") { Description = "the client's user name, as the API server sees it", HelpName = "USER" };
        var account = new Option<string?>("--serviceaccount") { Description = "the client's service account", HelpName = "NAMESPACE:NAME" };
        var (command, flags) = (new Command("add", AddHelp) { kind, user, account }, new FaultFlags());
        foreach (var option in flags.All) command.Options.Add(option);
        return new Connection().Verb(command, async (session, arguments, cancellation) =>
        {
            var client = (arguments.GetValue(user), arguments.GetValue(account)?.Split(':')) switch
            {
                ({ } name, null) => name,
                (null, [{ Length: > 0 } ns, { Length: > 0 } name]) => $"system:serviceaccount:{ns}:{name}",
                (null, not null) => throw Words.Mistake(arguments, "serviceaccount must be <namespace>:<name>"),
                _ => throw Words.Mistake(arguments, "exactly one of --user and --serviceaccount is required"),
            };
            var fault = flags.Read(arguments, arguments.GetRequiredValue(kind), client);
            var added = await SendAsync(session, HttpMethod.Post, "", fault, cancellation);
            await Console.Out.WriteLineAsync($"fault {added["id"]} added", CancellationToken.None);
            if (!await HasMadeRequestsAsync(session, client, cancellation))
                await Console.Error.WriteLineAsync($"Warning: the user \"{client}\" has not listed, watched or written anything yet. "
                    + "`kubectl auth whoami` shows the name of a client; a service account needs --serviceaccount.",
                    CancellationToken.None);
            return 0;
        });
    }

    /// <summary>A fault for a misspelled user would never fire. True if that cannot be told.</summary>
    private static async Task<bool> HasMadeRequestsAsync(ApiSession session, string user, CancellationToken cancellationToken)
    {
        try
        {
            return await HasItemsAsync("reads?") || await HasItemsAsync("writes?limit=1&");
        }
        catch (StatusException)
        {
            return true;
        }

        async Task<bool> HasItemsAsync(string route) => await session.GetAsync($"/testing/{route}user={Uri.EscapeDataString(user)}",
            cancellationToken) is var list && list["items"] is not JsonArray { Count: 0 };
    }

    private static Command List()
    {
        var output = new Option<string?>("--output", "-o") { Description = "output format: json|yaml", HelpName = "FORMAT" };
        output.AcceptOnlyFromAmong("json", "yaml");
        var command = new Command("list", "List the faults, and how often each has fired") { output };
        return WithoutNamespace(command, async (session, arguments, cancellation) =>
        {
            var list = await SendAsync(session, HttpMethod.Get, "", null, cancellation);
            if (arguments.GetValue(output) is { } format)
                await Console.Out.WriteAsync(format == "json" ? PrettyJson.Format(list) + "\n" : PrettyJson.Yaml(list),
                    CancellationToken.None);
            else if (OutputOption.Items(list) is { Count: > 0 } faults)
                await Console.Out.WriteAsync(TextTable.Format(["ID", "USER", "STATE", "FIRED", "WITHHELD", "FAULT"], faults.Select(Row)),
                    CancellationToken.None);
            else
                await Console.Error.WriteLineAsync("No faults found.", CancellationToken.None);
            return 0;
        });
    }

    private static Command Clear()
    {
        var ids = Words.Argument("ID", "the faults to clear (default: all)");
        var command = new Command("clear", "Release faults and remove them") { ids };
        return WithoutNamespace(command, async (session, arguments, cancellation) =>
        {
            var named = arguments.GetValue(ids) ?? [];
            if (Array.Find(named, id => id.Length == 0 || !id.All(char.IsAsciiDigit)) is { } invalid)
                throw Words.Mistake(arguments, $"\"{invalid}\" is not the ID of a fault; mk fault list shows them");
            foreach (var path in named.Select(id => $"/{id}").DefaultIfEmpty(""))
            {
                foreach (var fault in OutputOption.Items(await SendAsync(session, HttpMethod.Delete, path, null, cancellation)))
                    await Console.Out.WriteLineAsync($"fault {fault["id"]} cleared (fired: {fault["fired"]})", CancellationToken.None);
            }

            return 0;
        });
    }

    /// <summary>Faults are not in a namespace, so <c>-n</c> would be ignored.</summary>
    private static Command WithoutNamespace(Command command, Func<ApiSession, ParseResult, CancellationToken, Task<int>> act)
    {
        new Connection().Verb(command, act);
        command.Options.Remove(command.Options.Single(option => option.Name == "--namespace"));
        return command;
    }

    private static string[] Row(JsonObject report) =>
    [
        $"{report["id"]}", $"{report["fault"]!["user"]}", $"{report["state"]}", $"{report["fired"]}", $"{report["withheld"]}",
        FaultFlags.Format(report["fault"]!.AsObject()),
    ];

    private static async Task<JsonObject> SendAsync(ApiSession session, HttpMethod method, string suffix, JsonNode? body,
        CancellationToken cancellationToken)
    {
        try
        {
            return await session.SendAsync(method, Route + suffix, body, null, cancellationToken);
        }
        catch (StatusException e) when (e.Code == 404 && e.Status.Details?.Kind != "faults")
        {
            throw new CommandException($"{session.Client.Server.Authority} is a real cluster, and {Simulation.Advice}");
        }
    }
}
