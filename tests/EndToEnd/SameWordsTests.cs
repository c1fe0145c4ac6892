using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>
/// Runs each command line below with <c>mk</c> and with the real kubectl. Output, errors and exit code must be the same.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed partial class SameWordsTests(LocalClusterFixture cluster)
{
    private const int Tries = 5, LinesAtOnce = 4;

    /// <summary>The messages of kubectl 1.37, which mk follows, that 1.32 words differently.</summary>
    private static readonly (Regex Pattern, string Replacement)[] ChangedSince132 =
    [
        (new(@"(?m)^Error: (?=unknown )"), "error: "),
        (new(@"(?<= deleted) from \S+ namespace|(?<=not valid for pod \S+) out of: .*"), ""),
        (new(@"Error from server \(BadRequest\)(?=: container )"), "error"),
        (new(@"error: no objects passed to scale (?=\S)"), "Error from server (NotFound): "),
        (new(@" configured(?= \(dry run\))"), " unchanged"),
        (new(@"(?m)^Warning: resource \S+ was previously managed .*\n?"), ""),
        (new(@"(?<=error: )Invalid(?= image name)"), "invalid"),
        (new(@"(?<=--rm should only be used for attached containers)\nSee '\w+ run -h' for help and examples"), ""),
        (new(@"#(success|failure)="), "$1Threshold="),
        (new(@"(?m)^(Service Name|Pod Management Policy|Persistent Volume Claim Retention Policy|  When(Deleted|Scaled)):.*\n"), ""),
    ];

    [Fact]
    public Task Shown_as_kubectl_shows_it() => CompareAsync("""
        get nodes
        get nodes -o wide
        get pods
        get pods -o wide
        get pods -A
        get pods,svc
        get all
        get pods -l app=web --show-labels
        get pods -L app,tier
        get pods -l app=nope
        get pods --field-selector status.phase=Running
        get pods --sort-by=.metadata.name
        get pods -o name
        get deploy web -o yaml
        get ns default -o yaml
        get deploy/web svc/web
        get pods --no-headers
        get pods -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName
        get pods -o jsonpath='{range .items[*]}{.metadata.name}{"\t"}{.status.phase}{"\n"}{end}'
        get -f {root}/deploy/examples/web.yaml -o name
        get --raw /healthz
        get po nope --ignore-not-found
        describe pod -l app=web --show-events
        describe node node-1
        describe deployment web
        describe svc web
        describe cm web
        describe ns default
        describe rs --show-events
        describe sa default
        describe clusterrolebinding cluster-admin
        describe clusterrole view
        describe storageclass --show-events
        explain pod.spec.containers
        explain deployments.apps --recursive
        logs -l app=web --tail=1
        logs deploy/web --tail=1
        exec deploy/web -- sh -c 'echo out; echo err >&2'
        rollout status deploy/web
        rollout history deploy/web
        rollout status ds/mk-local-provisioner -n kube-system
        rollout history ds/mk-local-provisioner -n kube-system
        api-resources
        api-resources --verbs=list,watch -o name
        api-resources --api-group=apps -o wide
        api-versions
        auth whoami
        auth can-i get pods
        auth can-i get pods --as=nobody
        config view
        config view --minify
        config current-context
        config get-contexts
        -n kube-system get pods
        """);

    [Fact]
    public Task Refused_as_kubectl_refuses_it() => CompareAsync("""
        get pod nope
        get pods nope nope2
        get nonsense
        get deploy/web pods
        get pods x/y
        get pod/
        get pods --field-selector bogus=1
        get pods --bogus
        get pods -o jsonpath
        get pods --context=x
        get pods --as=nobody
        describe pod nope
        explain pod.nope
        debug nope --image=mk-web:1 --profile=general
        logs nope
        logs deploy/nope
        logs deploy/web -c nope
        exec deploy/web -- false
        exec deploy/web -- sh -c 'exit 7'
        exec deploy/web -c nope -- ls
        exec deploy/web
        exec deploy/web hostname
        exec nope -- ls
        create -f /nope.yaml
        create -f {root}/deploy/examples/web.yaml
        create namespace default
        create ns Bad_Name
        create ns
        create cm web
        create token nope
        apply -f /nope.yaml
        delete pod nope
        scale deploy nope --replicas=2
        scale deploy/web --replicas=2 --current-replicas=9
        rollout status deploy/nope
        rollout resume deploy/web
        rollout undo deploy/web --to-revision=77
        rollout history deploy/web --revision=77
        label deploy web app=other
        label deploy nope x=y
        taint nodes node-1 k=v:Bad
        taint nodes nope k=v:NoSchedule
        cordon nope
        drain nope
        wait --for=condition=Ready pod/nope
        wait --for=condition=Nope deploy/web --timeout=1s
        wait --for=bogus deploy/web
        rollout bogus
        """);

    [Fact]
    public Task Done_as_kubectl_does_it() => CompareAsync("""
        create ns words
        create deployment words --image=mk-web:1 --replicas=0
        create deployment words --image=mk-web:1 --port=8080 --dry-run=client -o yaml -- sleep 10
        create configmap words --from-literal=a=b
        create configmap words --from-literal=a=b --from-file=k=/etc/debian_version --dry-run=client -o yaml
        create secret generic words --from-literal=a=b
        create secret docker-registry words --docker-server=r --docker-username=u --docker-password=p --dry-run=client -o yaml
        create sa words
        create job words --image=mk-web:1 --dry-run=client -- echo hi
        create service clusterip words --tcp=80:8080 --dry-run=client
        create role words --verb=get --resource=pods
        create clusterrolebinding words --clusterrole=view --user=u --dry-run=client -o yaml
        apply -f {root}/deploy/examples/web.yaml
        apply -f {root}/deploy/examples/web.yaml --dry-run=server
        apply -f {root}/deploy/examples/web.yaml --dry-run=client
        apply -f {root}/deploy/examples/web.yaml -o name
        diff -f {root}/deploy/examples/web.yaml
        label deploy web x=y
        label deploy web nope-
        label deploy web app=web
        label deploy web app=other --overwrite --dry-run=client
        annotate deploy web x='a b'
        taint nodes node-1 k=v:NoSchedule
        taint nodes --all k=v:PreferNoSchedule
        cordon node-1
        uncordon node-1
        scale deploy/web --replicas=3
        drain node-1 --force --dry-run=client
        rollout undo deploy/web --to-revision=1
        wait --for=condition=Available deploy/web
        wait --for=jsonpath='{.status.readyReplicas}'=3 deploy/web
        wait --for=delete pod/nope
        delete pods -l app=nope
        """, Undo);

    /// <summary>The command that undoes one of <see cref="Done_as_kubectl_does_it"/>; null if it changes nothing.</summary>
    private static string? Undo(string command) => command.Contains("--dry-run", StringComparison.Ordinal) ? null : command.Split(' ') switch
    {
        ["create", var kind, ..] => $"delete {kind} words",
        ["label" or "annotate", ..] => """patch deploy/web --type=merge -p '{"metadata": {"labels": {"x": null}, "annotations": {"x": null}}}'""",
        ["taint", ..] => "taint nodes --all k-",
        ["cordon", var node] => $"uncordon {node}",
        _ => null,
    };

    [Fact]
    public async Task Watched_as_kubectl_watches_it()
    {
        await cluster.ExampleAsync();
        await Task.WhenAll(CompareWatchesAsync("one", "-w"), CompareWatchesAsync("two", "-w --output-watch-events -o name"),
            CompareWatchesAsync("three", "-w --output-watch-events"));
    }

    /// <summary>A real terminal on both sides: its size arrives, input is not echoed twice, and the exit code comes back.</summary>
    [Theory]
    [InlineData("kubectl")]
    [InlineData("mk")]
    public async Task Terminal_in_a_container(string program)
    {
        await cluster.ExampleAsync();
        const string Inside =
            "for i in 1 2 3 4 5 6 7 8 9 10; do stty size | grep -q \"33 101\" && break; sleep 1; done; stty size; read word; echo got $word; exit 5";
        var path = program == "mk" ? LocalClusterFixture.Root + "/mk" : program;
        var run = await cluster.ShellAsync($$"""
            seen=$(mktemp)
            until_seen() { for i in $(seq 600); do grep -q "$1" $seen && return; sleep 0.1; done; }
            (until_seen '^33 101'; printf 'hello\r'; until_seen '^got hello') |
              script -qefc "stty rows 33 cols 101; {{path}} exec -it deploy/web -- sh -c '{{Inside.Replace("\"", "\\\"", StringComparison.Ordinal).Replace("$", "\\$", StringComparison.Ordinal)}}'" $seen
            code=$?; rm $seen; exit $code
            """);
        run.MustSay("33 101").MustSay("got hello").MustSay("command terminated with exit code 5");
        Assert.Equal(5, run.ExitCode);
        Assert.Equal(2, run.Output.Split("hello").Length - 1); // once typed, once in the response
    }

    /// <summary>
    /// Both programs watch while an object is created, changed and deleted. Before that, markers are created until both show one.
    /// </summary>
    private async Task CompareWatchesAsync(string name, string flags)
    {
        var folder = Directory.CreateTempSubdirectory("mk-watch-");
        string[] seen = [Path.Combine(folder.FullName, "kubectl"), Path.Combine(folder.FullName, "mk")];
        Task<ToolResult> StartAsync(string program, string file) =>
            cluster.ShellAsync($"echo $$ >{file}.pid; exec {program} get cm -l watched={name} {flags} >{file}");
        Task<ToolResult> CreateAsync(string configMap) =>
            cluster.KubectlAsync("create -f -",
                $"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: {configMap}, labels: {{watched: {name}}}}}\ndata: {{a: b}}");
        Task<ToolResult>[] watches = [StartAsync("kubectl", seen[0]), StartAsync($"{LocalClusterFixture.Root}/mk", seen[1])];
        var markers = 0;
        await Shell.UntilAsync("both watch", async () =>
        {
            (await CreateAsync($"marker-{name}-{++markers}")).MustSucceed();
            return (seen.All(f => File.ReadAllText(f).Contains("marker", StringComparison.Ordinal)),
                string.Join('\n', seen.Select(File.ReadAllText)));
        });
        (await CreateAsync($"watched-{name}")).MustSucceed();
        (await cluster.KubectlAsync($"label cm watched-{name} more=2")).MustSucceed();
        (await cluster.KubectlAsync($"delete cm watched-{name}")).MustSucceed();
        await Shell.UntilAsync("three events in both", () =>
            Task.FromResult((seen.All(f => Lines(f).Count(l => l.Contains($"watched-{name}", StringComparison.Ordinal)) == 3),
                string.Join('\n', seen.Select(File.ReadAllText)))));
        await cluster.ShellAsync($"kill $(cat {folder.FullName}/*.pid); kubectl delete cm -l watched={name}");
        await Task.WhenAll(watches);
        Assert.Equal(Plain(string.Join('\n', Lines(seen[0]))), Plain(string.Join('\n', Lines(seen[1]))));
        folder.Delete(recursive: true);

        static IEnumerable<string> Lines(string file) => File.ReadLines(file).Where(l => !l.Contains("marker", StringComparison.Ordinal));
    }

    /// <summary>Commands that change nothing run side by side, and then the others one at a time.</summary>
    private async Task CompareAsync(string commands, Func<string, string?>? undo = null)
    {
        await cluster.ExampleAsync();
        var lines = commands.Replace("{root}", LocalClusterFixture.Root, StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(command => (Command: command, Undo: undo?.Invoke(command))).ToLookup(line => line.Undo is not null);
        var differences = new ConcurrentQueue<string?>();
        await Parallel.ForEachAsync(lines[false], new ParallelOptions { MaxDegreeOfParallelism = LinesAtOnce },
            async (line, _) => differences.Enqueue(await DifferenceAsync(line.Command, null)));
        foreach (var line in lines[true]) differences.Enqueue(await DifferenceAsync(line.Command, line.Undo));
        Assert.True(differences.All(difference => difference is null), string.Join('\n', differences.OfType<string>()));
    }

    /// <summary>The cluster may change between the two commands, so only a difference that occurs every time counts.</summary>
    private async Task<string?> DifferenceAsync(string command, string? undo)
    {
        string? seen = null;
        for (var i = 0; i < Tries; i++)
        {
            var theirs = Words(await cluster.ShellAsync("kubectl " + command));
            if (undo is not null) await cluster.KubectlAsync(undo);
            var ours = Words(await cluster.MkAsync(command));
            if (undo is not null) await cluster.KubectlAsync(undo);
            if (theirs == ours) return null;
            seen = $"`{command}`\nkubectl: {theirs}\nmk:      {ours}";
        }

        return seen;
    }

    private static string Words(ToolResult result) => Plain($"{result.ExitCode}\n{result.Output}\n{result.Error}");

    /// <summary>
    /// Removes ages, column widths, the name of the program, and what has changed since kubectl 1.32: an empty member, port names
    /// and some fields of descriptions, such as the container that an event is about.
    /// </summary>
    private static string Plain(string text)
    {
        text = ChangedSince132.Aggregate(text, (before, change) => change.Pattern.Replace(before, change.Replacement));
        text = ChosenPod().Replace(CreationTimestamp().Replace(text, ""), "$1ONE");
        text = Ages().Replace(PortName().Replace(ChangedField().Replace(text, ""), ""), "AGE");
        return Gaps()
            .Replace(Program().Replace(Moments().Replace(text, "MOMENT"), "PROGRAM"), " ")
            .Replace("ConfigMapOptional: <nil>", "Optional: false", StringComparison.Ordinal)
            .Replace("'PROGRAM", "PROGRAM", StringComparison.Ordinal);
    }

    [GeneratedRegex(@"^( *creationTimestamp: null|preferences: \{\})\n", RegexOptions.Multiline)]
    private static partial Regex CreationTimestamp();

    [GeneratedRegex(@"(?<=\d/(TCP|UDP)) \([a-z0-9-]+\)")]
    private static partial Regex PortName();

    [GeneratedRegex(@"^(Time Zone|Mountable secrets|Tokens|  Kube-Proxy Version):.*\n|(?<=  )spec\.\w+\{[a-z0-9-]+\}: ",
        RegexOptions.Multiline)]
    private static partial Regex ChangedField();

    /// <summary>If several pods are equally suitable, the two programs may choose different ones.</summary>
    [GeneratedRegex(@"(using pod/|not valid for pod )\S+")]
    private static partial Regex ChosenPod();

    [GeneratedRegex(@"\b(\d+[dhms])+\b")]
    private static partial Regex Ages();

    [GeneratedRegex(@"\d\d:\d\d:\d\d")]
    private static partial Regex Moments();

    [GeneratedRegex(@"\b(kubectl|mk)(?= |-h\b|$)", RegexOptions.Multiline)]
    private static partial Regex Program();

    [GeneratedRegex(@" +")]
    private static partial Regex Gaps();
}
