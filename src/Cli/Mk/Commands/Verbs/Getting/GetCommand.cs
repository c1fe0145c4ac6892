using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Cli.Mk.Resources.History;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Records;

namespace MiniKube.Cli.Mk.Commands.Verbs.Getting;

/// <summary><c>mk get</c>. The server creates the tables; all other formats are created here, from the objects.</summary>
public sealed class GetCommand(TimeProvider time)
{
    private readonly ObjectChoice _choice =
        new("TYPE [NAME...], TYPE/NAME... or TYPE,TYPE", ChosenBy.Anything & ~ChosenBy.All) { TypeMeansAll = true };
    private readonly GetFormat _format = new(time);
    private readonly Option<bool> _watch = new("--watch", "-w") { Description = "after listing the objects, watch for changes" };
    private readonly Option<bool> _watchOnly = new("--watch-only") { Description = "watch for changes, without listing the objects first" };
    private readonly Option<bool> _watchEvents =
        new("--output-watch-events") { Description = "output watch event objects when --watch or --watch-only is used" };
    private readonly Option<bool> _ignoreNotFound =
        new("--ignore-not-found") { Description = "treat \"resource not found\" as a successful result" };
    private readonly Option<string?> _subresource =
        new("--subresource") { Description = "operate on this subresource of the object: status or scale" };
    private readonly Option<string?> _raw = new("--raw") { Description = "raw URI to request from the server", HelpName = "PATH" };
    private readonly Option<string?> _at = new("--at") { Description = $"show an earlier state: {Moment.Help}", HelpName = "WHEN" };

    public static Command Build(TimeProvider time)
    {
        var get = new GetCommand(time);
        var command = get._format.AddTo(get._choice.AddTo(new Command("get", "Display one or many resources")));
        Option[] own = [get._watch, get._watchOnly, get._watchEvents, get._ignoreNotFound, get._subresource, get._raw, get._at];
        foreach (var option in own) command.Options.Add(option);
        return new Connection().Verb(command, get.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        var watches = arguments.GetValue(_watch) || arguments.GetValue(_watchOnly);
        var query = _choice.Query(arguments) with
        {
            OverridesNamespace = true,
            Subresource = watches ? null : arguments.GetValue(_subresource),
            Moment = await MomentAsync(session, arguments, cancellationToken),
        };
        if (arguments.GetValue(_watchEvents) && !watches)
            throw new CommandException("--output-watch-events option can only be used with --watch or --watch-only");
        if (arguments.GetValue(_raw) is { Length: > 0 } path) return await RawAsync(session, arguments, query, path, cancellationToken);
        if (query is { Words.Count: 0, Files.Count: 0 } && !watches)
        {
            await Console.Error.WriteLineAsync(
                "You must specify the type of resource to get. Use \"mk api-resources\" for a complete list of supported resources.\n",
                CancellationToken.None);
            throw Words.Mistake(arguments,
                "Required resource not specified.\nUse \"mk explain <resource>\" for a detailed description of that resource (e.g. mk explain pods).");
        }

        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        _format.Check(arguments);
        objects.Failures.IgnoresNotFound = arguments.GetValue(_ignoreNotFound);
        if (watches) await WatchAsync(session, arguments, objects, query, cancellationToken);
        else if (_format.IsTable(arguments)) await _format.PrintTablesAsync(session, arguments, objects, query, cancellationToken);
        else await _format.PrintObjectsAsync(arguments, objects, cancellationToken);
        return await objects.Failures.ReportAsync();
    }

    private async Task<Moment?> MomentAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_at) is not { } when) return null;
        if (Array.Find<Option>([_watch, _watchOnly, _subresource, _raw], o => arguments.GetResult(o) is { Implicit: false }) is { } other)
            throw new CommandException($"--at cannot be used with {other.Name}");
        var moment = await Moment.FindAsync(session, when, time, cancellationToken);
        await Console.Error.WriteLineAsync($"As of {moment}:", CancellationToken.None);
        return moment;
    }

    private async Task<int> RawAsync(ApiSession session, ParseResult arguments, ObjectQuery query, string path,
        CancellationToken cancellationToken)
    {
        if (query.Words.Count > 0) throw new CommandException("arguments may not be passed when --raw is specified");
        if (arguments.GetValue(_watch) || arguments.GetValue(_watchOnly) || query.Labels.Length > 0)
            throw new CommandException("--raw may not be specified with other flags that filter the server request or alter the output");
        if (_format.IsGiven(arguments)) throw new CommandException("--raw and --output are mutually exclusive");
        if (!path.StartsWith('/')) throw new CommandException("--raw must be a path from the server's root, such as /version");
        await session.FollowAsync(async limit =>
        {
            using var stream = await session.StreamAsync(path, "application/json, */*", limit);
            await StandardOutput.CopyAsync(stream.Body, limit);
        }, cancellationToken);
        return 0;
    }

    private async Task WatchAsync(ApiSession session, ParseResult arguments, ChosenObjects objects, ObjectQuery query,
        CancellationToken cancellationToken)
    {
        List<ResourceTarget> targets = [.. objects.Targets()];
        if (objects.Failures.Count > 0) return;
        if (targets is not [var target])
        {
            throw new CommandException(query.Files.Count > 0
                ? $"watch is only supported on individual resources and resource collections - {targets.Count} resources were found"
                : targets.DistinctBy(t => t.Type).Count() > 1 ? "you may only specify a single resource type"
                : "you may only watch a single resource or type of resource at a time");
        }

        var (fetcher, accept) = (new ObjectFetcher(session, query), _format.Accept(arguments));
        JsonObject list;
        try
        {
            // An object that does not exist is an error; a watch would wait for it.
            if (target.Name is not null) await fetcher.FetchAsync(target, accept, "", cancellationToken);
            list = await session.ListAsync(fetcher.CollectionPath(target), cancellationToken, accept);
        }
        catch (StatusException e)
        {
            objects.Failures.Add(e);
            return;
        }

        var printer = _format.ForWatch(arguments, objects.Catalog, target.Type, query, arguments.GetValue(_watchEvents));
        var version = ApiPath.Parameter("resourceVersion", (string?)list["metadata"]?["resourceVersion"]);
        if (!arguments.GetValue(_watchOnly)) await printer.ListAsync(list);
        await session.FollowAsync(async limit =>
        {
            using var stream =
                await session.StreamAsync(ApiPath.With(fetcher.CollectionPath(target), version, "watch=true"), accept, limit);
            using var reader = new StreamReader(stream.Body);
            while (await reader.ReadLineAsync(limit) is { } line)
                await printer.EventAsync(JsonNode.Parse(line, documentOptions: ApiJson.ReadingDocuments)!.AsObject());
        }, cancellationToken);
    }
}
