using System.CommandLine;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Debugging;

/// <summary>The flags of <c>mk debug</c>, and kubectl's rules for combining them.</summary>
internal sealed class DebugFlags
{
    private static readonly string[] PullPolicies = ["Always", "IfNotPresent", "Never"];

    private readonly Argument<string[]> _words = Words.Argument("TARGET", "POD or node/NAME, and optionally -- COMMAND [args...]");
    private readonly Option<string?> _image = new("--image") { Description = "image of the debug container", HelpName = "IMAGE" };
    private readonly Option<string?> _pull =
        new("--image-pull-policy") { Description = "when to pull", CompletionSources = { PullPolicies } };
    private readonly Option<string?> _container =
        new("--container", "-c") { Description = "name of the debug container", HelpName = "NAME" };
    private readonly Option<string[]> _env = new("--env") { Description = "environment variable; can be repeated", HelpName = "KEY=VALUE" };
    private readonly Option<bool> _argumentsOnly = Switch("--arguments-only", "use the words after -- as args instead of the command");
    private readonly Option<bool> _stdin = new("--stdin", "-i") { Description = "keep stdin open on the container, and attach to it" };
    private readonly Option<bool> _tty = new("--tty", "-t") { Description = "allocate a TTY for the container" };
    private readonly Option<bool> _attach = Switch("--attach", "wait for the container and attach to it (default: with --stdin)");
    private readonly Option<bool> _quiet = new("--quiet", "-q") { Description = "only print the output of the container" };
    private readonly Option<string?> _target =
        new("--target") { Description = "container whose processes an ephemeral container sees", HelpName = "NAME" };
    private readonly Option<string> _profile = new("--profile")
    {
        Description = "privileges of the debug container",
        DefaultValueFactory = _ => DebugProfile.General,
        CompletionSources = { DebugProfile.Names },
    };
    private readonly Option<string?> _copyTo =
        new("--copy-to") { Description = "create a copy of the pod with this name", HelpName = "NAME" };
    private readonly Option<string[]> _setImage =
        new("--set-image") { Description = "image of a container in the copy; * stands for all", HelpName = "NAME=IMAGE" };
    private readonly Option<bool> _share = Switch("--share-processes", "share one process namespace in the copy (default: true)");
    private readonly Option<bool> _sameNode = Switch("--same-node", "run the copy on the pod's node");
    private readonly Option<bool> _replace = Switch("--replace", "delete the original pod after copying it");
    private readonly Option<bool> _labels = Switch("--keep-labels", "keep the labels in the copy");
    private readonly Option<bool> _annotations = Switch("--keep-annotations", "keep the annotations in the copy");
    private readonly Option<bool> _liveness = Switch("--keep-liveness", "keep the liveness probes in the copy");
    private readonly Option<bool> _readiness = Switch("--keep-readiness", "keep the readiness probes in the copy");
    private readonly Option<bool> _startup = Switch("--keep-startup", "keep the startup probes in the copy");
    private readonly Option<bool> _init = Switch("--keep-init-containers", "keep the init containers in the copy (default: true)");

    public Command AddTo(Command command)
    {
        Option[] all =
        [
            _image, _pull, _container, _env, _argumentsOnly, _stdin, _tty, _attach, _quiet, _target, _profile,
            _copyTo, _setImage, _share, _sameNode, _replace, _labels, _annotations, _liveness, _readiness, _startup, _init,
        ];
        command.Add(_words);
        foreach (var option in all) command.Add(option);
        return command;
    }

    /// <exception cref="CommandException">The flags do not fit together; in kubectl's words.</exception>
    public DebugRequest Read(ParseResult arguments)
    {
        var words = Words.Of(arguments, _words);
        var request = new DebugRequest
        {
            Targets = words.Before,
            Command = words.After,
            CommandIsArguments = arguments.GetValue(_argumentsOnly),
            Image = Text(arguments, _image),
            PullPolicy = Text(arguments, _pull),
            Container = Text(arguments, _container),
            Env = [.. Pairs(arguments, _env).Select(pair => new EnvVar { Name = pair.Key, Value = pair.Value is "" ? null : pair.Value })],
            HasInput = arguments.GetValue(_stdin),
            HasTerminal = arguments.GetValue(_tty),
            Attaches = Given(arguments, _attach) ?? arguments.GetValue(_stdin),
            IsQuiet = arguments.GetValue(_quiet),
            TargetContainer = Text(arguments, _target),
            Copy = Copy(arguments),
            Profile = DebugProfile.Named(arguments.GetValue(_profile)!),
        };
        return (Contradiction(arguments, request) ?? Invalid(request)) is { } mistake ? throw new CommandException(mistake) : request;
    }

    private PodCopy? Copy(ParseResult arguments) => Text(arguments, _copyTo) is not { } name ? null : new(name, Pairs(arguments, _setImage))
    {
        SharesProcesses = Given(arguments, _share),
        IsOnSameNode = arguments.GetValue(_sameNode),
        ReplacesOriginal = arguments.GetValue(_replace),
        KeepsLabels = arguments.GetValue(_labels),
        KeepsAnnotations = arguments.GetValue(_annotations),
        KeepsLiveness = arguments.GetValue(_liveness),
        KeepsReadiness = arguments.GetValue(_readiness),
        KeepsStartup = arguments.GetValue(_startup),
        KeepsInitContainers = Given(arguments, _init) ?? true,
    };

    private string? Contradiction(ParseResult arguments, DebugRequest request) => request switch
    {
        { Image: null, Container: null } when arguments.GetValue(_attach) =>
            "you must specify --container or create a new container using --image in order to attach.",
        { Copy.Images.Count: 0, Image: null, Command: [] } => "you must specify --image, --set-image or command arguments.",
        { Copy: not null, Image: null, Container: null, Command: [_, ..] } =>
            "you must specify an existing container or a new image when specifying args.",
        { Copy: not null } => null,
        _ when arguments.GetValue(_replace) => "--replace may only be used with --copy-to.",
        _ when arguments.GetValue(_sameNode) => "--same-node may only be used with --copy-to.",
        _ when Pairs(arguments, _setImage).Count > 0 => "--set-image may only be used with --copy-to.",
        { Image: null } => "you must specify --image when not using --copy-to.",
        _ => null,
    };

    private static string? Invalid(DebugRequest request) => request switch
    {
        { Image: { } image } when !ImageName.IsValid(image) => $"invalid image name \"{image}\": invalid reference format",
        { Targets: [] } => "NAME or filename is required for debug",
        { PullPolicy: { } policy } when !PullPolicies.Contains(policy) => $"invalid image pull policy: {policy}",
        { Copy: { } copy } when copy.Images.FirstOrDefault(pair => !ImageName.IsValid(pair.Value)) is ({ } name, var image) =>
            $"invalid image name \"{image}\" for container \"{name}\": invalid reference format",
        { Copy: not null, TargetContainer: not null } => "--target is incompatible with --copy-to. Use --share-processes instead.",
        _ => null,
    };

    /// <summary>As in kubectl, a comma separates pairs only in a value that has several of them.</summary>
    private static Dictionary<string, string> Pairs(ParseResult arguments, Option<string[]> option)
    {
        Dictionary<string, string> pairs = [];
        foreach (var value in arguments.GetValue(option) ?? [])
        {
            foreach (var pair in value.Count(c => c == '=') > 1 ? CommaLists.Split([value]) : [value.Trim('"')])
            {
                if (pair.Split('=', 2) is not [var key, var text])
                    throw new CommandLineException($"error: invalid argument \"{value}\" for \"{option.Name}\" flag: "
                        + $"{pair} must be formatted as key=value\nSee 'mk debug --help' for usage.");
                pairs[key] = text;
            }
        }

        return pairs;
    }

    private static Option<bool> Switch(string name, string description) => new(name) { Description = description };

    private static string? Text(ParseResult arguments, Option<string?> option) => arguments.GetValue(option) is [_, ..] text ? text : null;

    private static bool? Given(ParseResult arguments, Option<bool> option) =>
        arguments.GetResult(option) is { Implicit: false } ? arguments.GetValue(option) : null;
}
