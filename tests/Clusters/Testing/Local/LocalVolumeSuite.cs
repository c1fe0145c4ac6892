using System.Collections.Concurrent;
using System.Runtime.Versioning;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

/// <summary>The scripts change files only below <c>$TOP</c>, which each test creates, and in the pod's own folder. So a fault in the
/// sandbox cannot cost any other file.</summary>
[SupportedOSPlatform("linux")]
public abstract class LocalVolumeSuite : IClassFixture<BareCluster>, IDisposable
{
    protected const string Account = "/var/run/secrets/kubernetes.io/serviceaccount";

    private readonly BareCluster _shared;
    private readonly bool _hasNamespaces;
    private readonly CancellationTokenSource _patience = new(Clusters.Bare.WaitTimeout);

    protected LocalVolumeSuite(BareCluster shared, bool hasNamespaces)
    {
        (_shared, _hasNamespaces) = (shared, hasNamespaces);
        Directory.CreateDirectory(Project);
        Directory.CreateDirectory($"{Top}/ci/neighbour");
        File.WriteAllText($"{Project}/work", "work\n");
        File.WriteAllText($"{Top}/ci/neighbour/notes", "notes\n");
        File.CreateSymbolicLink($"{Top}/link", "ci");
    }

    protected string Top { get; } = Directory.CreateDirectory($"/tmp/mk-volumes-{Guid.NewGuid():N}").FullName;

    protected string Project => $"{Top}/ci/project";

    protected ConcurrentQueue<string> Notices { get; } = new();

    public void Dispose()
    {
        _patience.Dispose();
        Directory.Delete(Top, recursive: true);
        GC.SuppressFinalize(this);
    }

    protected async Task AssertRestartRepairsAsync(string damage)
    {
        var program = await InstallAsync("TOP/absent", "./op", $"""
            cd "$ACCOUNT" && [ "$(cat namespace)" = "$NAMESPACE" ] || exit 1
            grep -q '^ey' token && grep -q token "$KUBECONFIG" || exit 2
            {damage}
            """);
        var before = Files();
        await using var pod = await OpenAsync(program);

        Assert.Equal(["(exit code 0)", "(exit code 0)"], [.. await OutputAsync(pod), .. await OutputAsync(pod)]);
        Assert.Equal(before, Files());
    }

    private protected string[] Files() =>
    [
        .. new DirectoryInfo($"{Top}/ci").EnumerateFileSystemInfos("*", new EnumerationOptions { RecurseSubdirectories = true })
            .Select(entry => $"{entry.FullName} {entry.UnixFileMode} {(entry is FileInfo ? File.ReadAllText(entry.FullName) : "")}")
            .Order(StringComparer.Ordinal),
    ];

    private protected Task<LocalPod> OpenAsync(LocalProgram program, Namespaces? system = null)
    {
        if (_hasNamespaces) Assert.Null(LocalPod.WhyOneAtATime(program));
        else system ??= Namespaces.None("a test");
        var settings = new PodSettings { Namespaces = system, Notice = Notices.Enqueue };
        return LocalPod.OpenAsync(_shared.Cluster.Api, program, settings, _patience.Token);
    }

    private protected async Task<string[]> OutputAsync(LocalPod pod)
    {
        var lines = new ConcurrentQueue<string>();
        await pod.RunAsync(lines.Enqueue, _patience.Token);
        return [.. lines];
    }

    /// <summary>Writes the script to <c>op</c> in the project. The pod gets an <c>emptyDir</c> at each path of the volumes.</summary>
    private protected async Task<LocalProgram> InstallAsync(string volumes, string command, string script)
    {
        await File.WriteAllTextAsync($"{Project}/op", $"#!/bin/sh\n: \"${{TOP:?}}\"\n{script}\n");
        File.SetUnixFileMode($"{Project}/op", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var name = $"n{Guid.NewGuid():N}";
        var mounts = Words(volumes).Select(path => $"{{name: scratch, mountPath: {path} }}");
        await _shared.Cluster.ApplyAsync($$"""
            {apiVersion: v1, kind: Namespace, metadata: {name: {{name}} } }
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: op} }
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: op}
            spec:
              selector: {matchLabels: {app: op} }
              template:
                metadata: {labels: {app: op} }
                spec:
                  serviceAccountName: op
                  volumes: [{name: scratch, emptyDir: {} }]
                  containers:
                  - name: op
                    image: op
                    env: [{name: ACCOUNT, value: {{Account}} }, {name: NAMESPACE, value: {{name}} }]
                    volumeMounts: [{{string.Join(", ", mounts)}}]
            """, name);
        var (words, variables) = (Words(command), new Dictionary<string, string>(StringComparer.Ordinal) { ["TOP"] = Top });
        return new LocalProgram(words[0], words[1..]) { Namespace = name, WorkingDirectory = Project, Environment = variables };
    }

    private string[] Words(string text) => text.Replace("TOP", Top, StringComparison.Ordinal).Split(' ');
}
