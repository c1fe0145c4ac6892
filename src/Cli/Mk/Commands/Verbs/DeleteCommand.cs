using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary><c>mk delete</c>: deletes objects, and waits until they are gone unless <c>--wait=false</c> is given.</summary>
public sealed class DeleteCommand(TimeProvider time)
{
    private readonly Argument<string[]> _words = new("RESOURCE")
    {
        Description = "TYPE NAME..., TYPE/NAME..., or TYPE with -l or --all",
        Arity = ArgumentArity.ZeroOrMore,
    };
    private readonly Option<string?> _labels = new("--selector", "-l") { Description = "label selector to filter on, such as app=web" };
    private readonly Option<bool> _all = new("--all") { Description = "select all resources of the specified type in the namespace" };
    private readonly Option<string?> _cascade = new("--cascade")
    {
        Description = "background|foreground|orphan",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> _everywhere = new("--all-namespaces", "-A")
    {
        Description = "with -l or --all, select the objects across all namespaces",
    };
    private readonly Option<string?> _fields =
        new("--field-selector") { Description = "field selector to filter on, such as status.phase=Running" };
    private readonly Option<string?> _timeout = new("--timeout")
    {
        Description = "length of time to wait before giving up, such as 60s",
        HelpName = "TIME",
    };
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly Option<long?> _grace =
        new("--grace-period") { Description = "period of time in seconds given to the pod to terminate gracefully" };
    private readonly Option<bool> _force =
        new("--force") { Description = "immediately remove resources from the API and bypass graceful deletion" };
    private readonly Option<bool> _now = new("--now") { Description = "signal pods for immediate shutdown (same as --grace-period=1)" };
    private readonly Option<bool> _wait = new("--wait")
    {
        Description = "wait for resources to be gone before returning",
        DefaultValueFactory = _ => true,
    };
    private readonly Option<bool> _ignoreNotFound =
        new("--ignore-not-found") { Description = "treat \"resource not found\" as a successful result" };

    public static Command Build(TimeProvider time)
    {
        var delete = new DeleteCommand(time);
        var command = new Command("delete",
            "Delete resources by file names, stdin, resources and names, or by resources and label selector")
            {
                delete._words, delete._labels, delete._all, delete._cascade, delete._grace, delete._force, delete._now, delete._wait,
                delete._ignoreNotFound, delete._everywhere, delete._fields, delete._timeout, delete._output,
            };
        var manifests = new ManifestOptions().AddTo(command);
        return new Connection().Verb(command,
            (session, arguments, cancellation) => delete.RunAsync(session, manifests, arguments, cancellation));
    }

    private async Task<int> RunAsync(ApiSession session, ManifestOptions manifests, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_force) && !arguments.GetValue(_now) && (arguments.GetValue(_grace) ?? 0) == 0)
            await Console.Error.WriteLineAsync(
                "Warning: Immediate deletion does not wait for confirmation that the running resource has been terminated. The resource may continue to run on the cluster indefinitely.");
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        var failures = new Failures();
        var objects = manifests.Given(arguments)
            ? manifests.Addresses(arguments, arguments.GetValue(_words), session, catalog, arguments.GetValue(_labels), failures)
            : [.. (await AddressesAsync(session, catalog, arguments, cancellationToken)).Select(address => ("", address))];
        if (objects.Count == 0 && failures.Count == 0) await Console.Out.WriteLineAsync("No resources found");
        List<(ObjectAddress Address, string Uid)> deleted = [];
        foreach (var (file, address) in objects)
        {
            try
            {
                if (!manifests.IsClientDryRun(arguments))
                    deleted.Add((address, await DeleteAsync(session, address, manifests, arguments, cancellationToken)));
                else if (file.Length == 0) await session.GetAsync(address.Path, cancellationToken);
                await SayAsync(arguments, address, manifests.DryRunSuffix(arguments));
            }
            catch (StatusException e)
            {
                if (!e.IsNotFound || !IgnoresNotFound(arguments)) failures.Add(file.Length == 0 ? e : Failures.While("deleting", file, e));
            }
        }

        var exitCode = await failures.ReportAsync();
        if (arguments.GetValue(_wait) && manifests.DryRunQuery(arguments).Length == 0)
            await WaitGoneAsync(session, deleted, arguments, cancellationToken);
        return exitCode;
    }

    /// <returns>The UID of the object.</returns>
    private async Task<string> DeleteAsync(ApiSession session, ObjectAddress address, ManifestOptions manifests, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        // A deletion with a body ignores options in the query.
        var options = Options(arguments);
        if (manifests.DryRunQuery(arguments).Length > 0) options["dryRun"] = new JsonArray("All");
        var answer = await session.SendAsync(HttpMethod.Delete, address.Path, options, null, cancellationToken);
        return (string?)answer["metadata"]?["uid"] ?? (string?)answer["details"]?["uid"] ?? "";
    }

    /// <summary>It is the default with a selector, because an object may disappear after it was listed.</summary>
    private bool IgnoresNotFound(ParseResult arguments) => arguments.GetResult(_ignoreNotFound) is { Implicit: false }
        ? arguments.GetValue(_ignoreNotFound)
        : arguments.GetValue(_all) || (arguments.GetValue(_labels) ?? arguments.GetValue(_fields)) is not null;

    private Task SayAsync(ParseResult arguments, ObjectAddress address, string suffix) =>
        Console.Out.WriteLineAsync(arguments.GetValue(_output) == "name"
            ? address.Display
            : $"{address.Type.Named("").TrimEnd('/')} \"{address.Name}\" {(arguments.GetValue(_force) ? "force " : "")}deleted{suffix}");

    private async Task WaitGoneAsync(ApiSession session, List<(ObjectAddress Address, string Uid)> deleted, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (arguments.GetValue(_timeout) is { } text && ShortDuration.Parse(text) is { Ticks: > 0 } span) limit.CancelAfter(span);
        foreach (var (address, uid) in deleted)
        {
            try
            {
                await WaitGoneAsync(session, address, uid, limit.Token);
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                throw new CommandException($"timed out waiting for the condition on {address.Type.Plural}/{address.Name}");
            }
        }
    }

    private async Task<IReadOnlyList<ObjectAddress>> AddressesAsync(ApiSession session, ResourceCatalog catalog, ParseResult arguments,
        CancellationToken cancellationToken)
    {
        List<ObjectAddress> addresses = [];
        foreach (var target in ResourceArguments.Parse(arguments.GetValue(_words)!, catalog))
        {
            if (target.Name is not null)
            {
                addresses.Add(new ObjectAddress(target.Type, session.Namespace, target.Name));
                continue;
            }

            var selector = arguments.GetValue(_labels);
            if (selector is null && arguments.GetValue(_fields) is null && !arguments.GetValue(_all))
                throw new CommandException("resource(s) were provided, but no name was specified");
            var query = new[]
            {
                ("labelSelector", selector), ("fieldSelector", arguments.GetValue(_fields)),
            }.Where(q => q.Item2 is not null).Select(q => $"{q.Item1}={Uri.EscapeDataString(q.Item2!)}").ToList();
            var path = target.Type.Path(arguments.GetValue(_everywhere) ? null : session.Namespace);
            var list = await session.GetAsync(query.Count == 0 ? path : $"{path}?{string.Join('&', query)}", cancellationToken);
            addresses.AddRange(
                OutputOption.Items(list).Select(
                    o => new ObjectAddress(target.Type, (string?)o["metadata"]?["namespace"] ?? session.Namespace,
                        (string)o["metadata"]!["name"]!)));
        }

        return addresses;
    }

    private JsonObject Options(ParseResult arguments)
    {
        var options = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "DeleteOptions",
            ["propagationPolicy"] = arguments.GetValue(_cascade) switch
            {
                "foreground" => "Foreground",
                "orphan" or "false" => "Orphan",
                "background" or "true" or null => "Background",
                var other =>
                    throw new CommandException($"invalid cascade value ({other}). Must be \"background\", \"foreground\", or \"orphan\""),
            },
        };
        // Like kubectl, uses 1 instead of 0 unless --force is given: 0 kills the containers without warning.
        var period = arguments.GetValue(_now)
            ? 1
            : arguments.GetValue(_grace) is 0 && !arguments.GetValue(_force)
            ? 1
            : arguments.GetValue(_grace) ?? (arguments.GetValue(_force) ? 0 : null);
        if (period is { } seconds) options["gracePeriodSeconds"] = seconds;
        return options;
    }

    private async Task WaitGoneAsync(ApiSession session, ObjectAddress address, string uid, CancellationToken cancellationToken)
    {
        while (await ObjectAddress.TryGetAsync(session, address, cancellationToken) is { } left
            && (uid.Length == 0 || (string?)left["metadata"]?["uid"] == uid))
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken);
    }
}
