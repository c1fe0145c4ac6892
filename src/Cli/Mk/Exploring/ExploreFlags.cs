using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.Json;
using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Resources.Reading;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing;
using MiniKube.Testing.Inputs;
using MiniKube.Testing.Objects;

namespace MiniKube.Cli.Mk.Exploring;

/// <summary>The command line of <c>mk explore</c>.</summary>
internal sealed class ExploreFlags
{
    private const int HorizonSeconds = 70;

    private static readonly ExploreOptions Usual = new();

    private readonly Argument<string[]> _words = Words.Argument("PROGRAM", "after --, the operator's program and its arguments");
    private readonly LocalProgramOptions _program = new();
    private readonly Option<string[]>
        _files = Flag<string[]>("--filename", "FILE", "file, directory, URL, or - for standard input, that installs the operator", "-f"),
        _kustomizations = Flag<string[]>("--kustomize", "DIR", "kustomization that installs the operator; needs kubectl", "-k"),
        _fromFiles = Flag<string[]>("--from-filename", "FILE", "like -f, for an older release that runs the scenario and is then upgraded"),
        _fromKustomizations = Flag<string[]>("--from-kustomize", "DIR", "like -k, for the older release"),
        _only = Flag<string[]>("--only", "FAULT", "try only the faults with this name or a pattern such as 'crash *'; can be repeated"),
        _scenario = Flag<string[]>("--scenario", "FILE",
            "what a user does: a manifest, a directory of them (NAME.delete.yaml deletes), a script or a command line; can be repeated"),
        _skip = Flag<string[]>("--skip", "FAULT", "leave out the faults with this name or pattern; can be repeated"),
        _ignore = Flag<string[]>("--ignore", "RULE", "do not compare RESOURCE[/NAME][:PATH], in which * is any text; can be repeated"),
        _podRules = Flag<string[]>("--pod-rules", "FILE", "rules that tell simulated pods how to behave; can be repeated"),
        _gates = Flag<string[]>("--feature-gates", "LIST", "feature gates of the clusters, as NAME=true,...");
    private readonly Option<string?>
        _command = Flag<string?>("--scenario-command", "COMMAND", "a shell command as the scenario; it gets KUBECONFIG"),
        _emulated = Flag<string?>("--emulated-version", "RELEASE", "give the clusters the gates and kinds of the previous Kubernetes"),
        _check = Flag<string?>("--check", "COMMAND", "a shell command that fails if something is wrong at the end of a run"),
        _workload = Flag<string?>("--workload", "TYPE/NAME", "the workload that the program replaces, if there are several"),
        _fromProgram = Flag<string?>("--from-program", "COMMAND", "the program of the older release, and its arguments"),
        _shard = Flag<string?>("--shard", "I/N", "try the Ith of N shares of the faults, to split a search over several jobs"),
        _patience = Flag<string?>("--patience", "DURATION",
            $"how long a wrong state must stay; must exceed the operator's longest pause (default {Usual.Patience.TotalSeconds}s, "
            + $"and {HorizonSeconds}s to confirm a finding)"),
        _quiet = Flag<string?>("--quiet-period", "DURATION",
            $"how long nothing must happen for a cluster to be at rest (default {Usual.QuietPeriod.TotalSeconds}s)"),
        _timeout = Flag<string?>("--timeout", "DURATION",
            $"how long the operator's start, the scenario and coming to rest may each take (default {Usual.Timeout.TotalMinutes}m)"),
        _pool = Flag<string?>("--load-balancer-pool", "CIDR", "addresses for LoadBalancer Services, which otherwise stay pending"),
        _gpus = Flag<string?>(SimulatedGpus.Flag, "GPUS", "GPUs of each node, such as 8 or count=8,model=A100,memory=80Gi,linked=4"),
        _accept = Flag<string?>("--accept", "FILE", "do not fail for the known findings in this file"),
        _failOn = Flag<string?>("--fail-on", "CLASS",
            "exit with 1 from this class on: healing (a restart of the operator repairs it), lasting or never (default healing)"),
        _output = Flag<string?>("--output-dir", "DIR", "where to write report.html and junit.xml (default mk-explore)");
    private readonly Option<int?>
        _parallelism = Flag<int?>("--parallelism", "N", $"how many operators may run at once (default {Usual.Parallelism})"),
        _nodes = Flag<int?>("--nodes", "N", "number of simulated nodes (default 1)");
    private readonly Option<bool>
        _certManager = new("--cert-manager") { Description = "run the stand-in for cert-manager even if no manifest needs it" },
        _list = new("--list") { Description = "print the names of the faults instead of trying them" },
        _resume = new("--resume") { Description = "skip the faults that passed in the last search, if its input was the same" };

    /// <summary>The flag for a member of <see cref="ExploreOptions"/>.</summary>
    public static string NameOf(string member) => $"--{JsonNamingPolicy.KebabCaseLower.ConvertName(member)}";

    public void AddTo(Command command)
    {
        command.Arguments.Add(_words);
        Add(_files, _kustomizations, _scenario, _command, _check, _workload);
        _program.AddTo(command);
        Add(_fromFiles, _fromKustomizations, _fromProgram);
        Add(_list, _only, _skip, _shard, _resume, _ignore, _accept, _failOn, _patience, _quiet, _timeout, _parallelism);
        Add(_nodes, _gpus, _podRules, _pool, _gates, _emulated, _certManager, _output);
        command.AllowsOneOf(_list, _resume);

        void Add(params Option[] options) => Array.ForEach(options, command.Options.Add);
    }

    public ReportFolder Output(ParseResult result) => new(result.GetValue(_output) ?? "mk-explore", result.GetValue(_accept));

    public bool Resumes(ParseResult result) => result.GetValue(_resume);

    public bool OnlyLists(ParseResult result) => result.GetValue(_list);

    /// <summary>Finds all mistakes that can be found without a cluster.</summary>
    public async Task<ExploreInput> ReadAsync(ParseResult result, ManifestReader reader, CancellationToken cancellationToken)
    {
        var words = Words.Of(result, _words);
        if (words.Before is [var stray, ..])
            throw Words.Mistake(result, $"unexpected argument \"{stray}\"; the program goes after --, and a command line needs quotes");
        var repeat = new RepeatLine(Installation.Command, Given(result), words.After, Output(result).OfRepeats);
        var program = _program.Read(result, result.GetValue(_workload), words.After);
        var input = new ExploreInput(program, Cluster(result), Search(result), repeat)
        {
            Steps = await StepsAsync(result, reader, cancellationToken),
            Install = await InstallAsync(result, _kustomizations, _files, reader, cancellationToken)
                ?? throw Words.Mistake(result, "must specify one of -f and -k"),
            PodRules = [.. Values(result, _podRules).Select(file => (file, ManifestSources.ReadText(file)))],
            Resumes = Resumes(result),
            Gate = result.GetValue(_accept) is ""
                ? throw new CommandException($"{_accept.Name} must not be empty")
                : SearchGate.Of(result.GetValue(_accept), result.GetValue(_failOn)),
        };
        return input with { From = await FromAsync(result, input, reader, cancellationToken) };
    }

    private static Option<T> Flag<T>(string name, string value, string description, params string[] aliases) =>
        new(name, aliases) { HelpName = value, Description = description };

    private static string[] Values(ParseResult result, Option<string[]> option) =>
        (result.GetValue(option) ?? []) is var values && !values.Contains("") ? values
        : throw new CommandException($"{option.Name} must not be empty");

    private static List<(string, string?)> Given(ParseResult result) =>
    [
        .. from option in result.CommandResult.Children.OfType<OptionResult>()
           where !option.Implicit
           from token in option.Tokens.DefaultIfEmpty()
           select (option.Option.Aliases.FirstOrDefault() ?? option.Option.Name, token?.Value),
    ];

    /// <returns>Null if neither flag is given.</returns>
    private static async Task<List<Manifest>?> InstallAsync(ParseResult result, Option<string[]> kustomizations, Option<string[]> sources,
        ManifestReader reader, CancellationToken cancellationToken)
    {
        List<ManifestFile> files = [];
        foreach (var folder in Values(result, kustomizations)) files.Add(await reader.KustomizeAsync(folder, cancellationToken));
        foreach (var source in Values(result, sources)) files.AddRange(await reader.ReadAsync(source, cancellationToken));
        return files is [] ? null : [.. files.SelectMany(file => file.Objects)];
    }

    private async Task<Release?> FromAsync(ParseResult result, ExploreInput input, ManifestReader reader,
        CancellationToken cancellationToken)
    {
        var (manifests, line) =
            (await InstallAsync(result, _fromKustomizations, _fromFiles, reader, cancellationToken), result.GetValue(_fromProgram));
        if (manifests is null && line is null) return null;
        if (line is null) throw Words.Mistake(result, $"an upgrade needs {_fromProgram.Name}, the program of the older release");
        if (manifests is null)
            throw Words.Mistake(result, $"an upgrade needs {_fromFiles.Name} or {_fromKustomizations.Name}, the older release's manifests");
        List<string> words = Path.Exists(line) ? [line] : [.. CommandLineParser.SplitCommandLine(line)];
        if (words is not [[_, ..], ..]) throw new CommandException($"{_fromProgram.Name} must not be empty");
        try
        {
            return new(_program.Read(result, input.Program.Workload, words), manifests);
        }
        catch (CommandException e)
        {
            throw new CommandException($"{_fromProgram.Name}: {e.Message}");
        }
    }

    private async Task<List<IScenarioStep>> StepsAsync(ParseResult result, ManifestReader reader, CancellationToken cancellationToken)
    {
        var (sources, command) = (Values(result, _scenario), result.GetValue(_command));
        if (sources is [] && command is null) throw Words.Mistake(result, "must specify either --scenario or --scenario-command");
        if (sources is not [] && command is not null)
            throw Words.Mistake(result, "--scenario and --scenario-command cannot be combined; repeat --scenario, which takes commands");
        List<IScenarioStep> steps = command is null ? [] : [UserCommand.Of(command, _command.Name)];
        foreach (var source in sources) steps.AddRange(await Scenario.ReadAsync(source, reader, cancellationToken));
        return steps;
    }

    private TestClusterOptions Cluster(ParseResult result) => new()
    {
        Nodes = Number(result, _nodes, min: 0) ?? 1,
        // A wait for a deletion ends before the scenario's time is up, so that it can say what holds the object.
        WaitTimeout = (Duration(result, _timeout, maxHours: 10) ?? Usual.Timeout) / 2,
        LoadBalancerPool = result.GetValue(_pool),
        Gpus = SimulatedGpus.Validate(result.GetValue(_gpus)) is { } problem ? throw new CommandException(problem) : result.GetValue(_gpus),
        CertManager = result.GetValue(_certManager),
        EmulatedVersion = result.GetValue(_emulated),
        ApiServerFlags = Values(result, _gates) is [_, ..] gates ? [$"{_gates.Name}={string.Join(',', gates)}"] : [],
    };

    private ExploreOptions Search(ParseResult result)
    {
        var options = new ExploreOptions
        {
            Check = result.GetValue(_check) is { } check ? UserCommand.Of(check, _check.Name).RunAsync : null,
            OnlyLists = OnlyLists(result),
            MoreOnly = Values(result, _only),
            Shard = ShardOf(result.GetValue(_shard)),
            Skip = Values(result, _skip),
            Ignore = Values(result, _ignore),
            Patience = Duration(result, _patience, maxHours: 1) ?? Usual.Patience,
            // Many operators poll or requeue every 30 or 60 seconds. Whoever sets the patience knows the operator's timers.
            Horizon = TimeSpan.FromSeconds(result.GetValue(_patience) is null ? HorizonSeconds : 0),
            QuietPeriod = Duration(result, _quiet, maxHours: 1) ?? Usual.QuietPeriod,
            Timeout = Duration(result, _timeout, maxHours: 10) ?? Usual.Timeout,
            Parallelism = Number(result, _parallelism, min: 1) ?? Usual.Parallelism,
        };
        return options.Patience >= options.QuietPeriod ? options
            : throw new CommandException($"--patience must be at least the --quiet-period of {options.QuietPeriod.TotalSeconds}s");
    }

    private static Shard? ShardOf(string? text) => text is null ? null
        : Array.ConvertAll(text.Split('/'), part => int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var n) ? n : 0)
            is [> 0 and var number, var count] && number <= count ? new(number, count)
        : throw new CommandException($"--shard must be I/N with I from 1 to N, such as 2/4, not \"{text}\"");

    private static int? Number(ParseResult result, Option<int?> option, int min) =>
        result.GetValue(option) < min ? throw new CommandException($"{option.Name} must be at least {min}") : result.GetValue(option);

    private static TimeSpan? Duration(ParseResult result, Option<string?> option, int maxHours) =>
        result.GetValue(option) is not { } text ? null
        : ShortDuration.TryParse(text) is { Ticks: > 0 } duration && duration.TotalHours <= maxHours ? duration
        : throw new CommandException($"{option.Name} must be a duration above 0 and up to {maxHours}h, such as 30s, not \"{text}\"");
}
