using System.Collections.Concurrent;
using System.Runtime.Versioning;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

/// <summary>The scripts change files only below <c>$TOP</c>, which each test creates, and in the pod's own folder. So a fault in the
/// sandbox cannot cost any other file.</summary>
[SupportedOSPlatform("linux")]
public sealed class LocalVolumeTests : IClassFixture<BareCluster>, IDisposable
{
    private const string Account = "/var/run/secrets/kubernetes.io/serviceaccount";

    private const string Vandal = """
        echo lost >"$TOP/ci/project/work"; echo new >"$TOP/ci/project/new"; chmod 0 "$TOP/ci/neighbour/notes"
        mv "$TOP/ci/neighbour" "$TOP/ci/moved"; rm -rf "$TOP"/ci/*/* "$TOP"/ci/* "$TOP"/*/ "$TOP"/*
        """;

    private readonly BareCluster _shared;
    private readonly string _top = Directory.CreateDirectory($"/tmp/mk-volumes-{Guid.NewGuid():N}").FullName;
    private readonly CancellationTokenSource _patience = new(Clusters.Bare.WaitTimeout);
    private readonly ConcurrentQueue<string> _notices = new();

    public LocalVolumeTests(BareCluster shared)
    {
        _shared = shared;
        Directory.CreateDirectory(Project);
        Directory.CreateDirectory($"{_top}/ci/neighbour");
        File.WriteAllText($"{Project}/work", "work\n");
        File.WriteAllText($"{_top}/ci/neighbour/notes", "notes\n");
        File.CreateSymbolicLink($"{_top}/link", "ci");
    }

    private string Project => $"{_top}/ci/project";

    public void Dispose()
    {
        _patience.Dispose();
        Directory.Delete(_top, recursive: true);
    }

    [Theory]
    [InlineData("/tmp", "./op")]
    [InlineData("/tmp", "sh TOP/ci/project/op")]
    [InlineData("TOP", "./op")]
    [InlineData("TOP", "sh op")]
    [InlineData("TOP", "sh TOP/ci/project/op")]
    [InlineData("/tmp TOP/ci", "./op")]
    [InlineData("TOP/ci", "TOP/link/project/op")]
    [InlineData("TOP/link", "./op")]
    public async Task A_project_below_a_volume_runs_twice_and_is_not_changed_through_the_volume(string volumes, string command)
    {
        var vandal = volumes is "/tmp" or "TOP" ? Vandal : Vandal.Replace("\"$TOP\"/*/ \"$TOP\"/*", "", StringComparison.Ordinal);
        var program = await InstallAsync(volumes, command, $"""
            cat "$TOP/ci/project/work" ../neighbour/notes
            (
            rm -r ../neighbour
            {vandal}
            ) 2>/dev/null
            cat work; ls "$TOP/ci/project/work" 2>/dev/null; [ -s "$KUBECONFIG" ] && [ -s {Account}/token ]
            """);
        var before = Files();
        await using var pod = await OpenAsync(program);

        string[][] outputs = [await OutputAsync(pod), await OutputAsync(pod)];

        Assert.Equal(before, Files());
        Assert.All(outputs, output => Assert.Equal(["work", "notes", "work", "(exit code 0)"], output));
    }

    [Theory]
    [InlineData("/tmp", true)]
    [InlineData("TOP/ci", true)]
    [InlineData("TOP/ci/project", false)]
    public async Task The_working_folder_keeps_a_file_unless_it_is_the_mount_path(string volume, bool isKept)
    {
        await using var pod = await OpenAsync(await InstallAsync(volume, "./op", "cat work >copy; cat copy"));

        Assert.Equal(["work", "(exit code 0)"], await OutputAsync(pod));
        Assert.Equal(isKept, File.Exists($"{Project}/copy"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_volume_in_the_working_folder_is_the_same_by_a_relative_path(bool exists)
    {
        if (exists) await File.WriteAllTextAsync($"{Directory.CreateDirectory($"{Project}/data").FullName}/mine", "mine");
        var script = """rm -f data/*; echo pod >data/file; cat work "$TOP/ci/project/data/file" """;
        var program = await InstallAsync("/tmp TOP/ci/project/data", "./op", script);
        var before = Files();
        await using var pod = await OpenAsync(program);

        Assert.Equal(["work", "pod", "(exit code 0)"], await OutputAsync(pod));
        Assert.Equal(before, Files());
    }

    [Theory]
    [InlineData("/tmp")]
    [InlineData("TOP/absent")]
    public async Task Deleting_an_entry_of_tmp_deletes_nothing_of_the_machine(string volume)
    {
        var program = await InstallAsync(volume, "./op", """cat "$TOP/ci/project/work"; rm -rf "$TOP" 2>&-; cat work""");
        var before = Files();
        await using var pod = await OpenAsync(program);

        string[][] outputs = [await OutputAsync(pod), await OutputAsync(pod)];

        Assert.Equal(before, Files());
        Assert.All(outputs, output => Assert.Equal(["work", "work", "(exit code 0)"], output));
    }

    [Fact]
    public async Task A_volume_at_tmp_has_nothing_of_the_machine_that_was_not_named()
    {
        var name = (await InstallAsync("/tmp", "sh", "")).Namespace;
        var script = $"cd /tmp && [ -e {Path.GetFileName(_top)} ]";
        await using var pod = await OpenAsync(new LocalProgram("sh", "-c", script) { Namespace = name, WorkingDirectory = "/" });

        Assert.Equal(["(exit code 1)"], await OutputAsync(pod));
    }

    [Theory]
    [InlineData(true, "rm -rf ./* ./..?*")]
    [InlineData(false, "rm -rf ./* ./..?*")]
    [InlineData(true, "echo x >token; echo x >\"$KUBECONFIG\"")]
    [InlineData(true, "rm token; mkdir token; chmod 0 token ..data/ .")]
    [InlineData(false, "cd ..; mv serviceaccount gone; ln -s \"$TOP/ci/neighbour\" serviceaccount")]
    [InlineData(true, "ln -sfn \"$TOP/ci/neighbour\" ..data")]
    public async Task A_restart_gives_the_program_its_files_again(bool hasNamespaces, string damage)
    {
        var program = await InstallAsync("TOP/absent", "./op", $"""
            cd "$ACCOUNT" && [ "$(cat namespace)" = "$NAMESPACE" ] || exit 1
            grep -q '^ey' token && grep -q token "$KUBECONFIG" || exit 2
            {damage}
            """);
        var before = Files();
        await using var pod = await OpenAsync(program, hasNamespaces);

        Assert.Equal(["(exit code 0)", "(exit code 0)"], [.. await OutputAsync(pod), .. await OutputAsync(pod)]);
        Assert.Equal(before, Files());
    }

    [Theory]
    [InlineData("TOP/link/absent")]
    [InlineData("/tmp TOP/link/absent")]
    public async Task A_mount_path_can_lead_through_a_link_to_a_folder_that_does_not_exist(string volumes)
    {
        var program = await InstallAsync(volumes, "./op", """mkdir -p "$TOP/link/absent" && touch "$TOP/link/absent/file" """);
        var before = Files();
        await using var pod = await OpenAsync(program);

        Assert.Equal(["(exit code 0)"], await OutputAsync(pod));
        Assert.Equal(before, Files());
    }

    [Fact]
    public async Task A_volume_whose_parent_was_renamed_is_back_after_a_restart()
    {
        await using var pod = await OpenAsync(await InstallAsync("TOP/absent/data", "./op", """
            cd "$TOP/absent/data" && echo x >>count && wc -l <count && mv "$TOP/absent" "$TOP/gone$(wc -l <count)"
            """));

        Assert.Equal(["1", "(exit code 0)", "2", "(exit code 0)"], [.. await OutputAsync(pod), .. await OutputAsync(pod)]);
    }

    [Fact]
    public async Task Without_namespaces_the_program_cannot_delete_or_overwrite_below_a_mount_path_and_the_user_is_told()
    {
        var program = await InstallAsync("TOP/ci TOP/absent", "./op", """
            rm -rf "$TOP"/ci/* 2>&-; mv "$TOP/ci/neighbour" "$TOP/moved" 2>&-; (echo lost >"$TOP/ci/neighbour/notes") 2>&-
            cat work; cd "$TMPDIR" && mkdir own && touch file && mv file own && rm -r own
            """);
        var before = Files();
        await using var pod = await OpenAsync(program, hasNamespaces: false);

        var output = await OutputAsync(pod);

        Assert.Contains($" {_top}/ci,", Assert.Single(_notices, notice => notice.Contains(_top, StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.Equal(before, Files());
        Assert.Equal(["work", "(exit code 0)"], output);
    }

    [Fact]
    public void Without_any_protection_a_project_below_a_mount_path_is_refused()
    {
        DeletionGuard.RequireOutside([$"{_top}/ci/neighbour"], Project);
        Assert.All((string[])[$"{_top}/ci", $"{_top}/link"], path => Assert.Contains($"volume at {path},",
            Assert.Throws<TestClusterException>(() => DeletionGuard.RequireOutside([path], Project)).Message, StringComparison.Ordinal));
    }

    private string[] Files() =>
    [
        .. new DirectoryInfo($"{_top}/ci").EnumerateFileSystemInfos("*", new EnumerationOptions { RecurseSubdirectories = true })
            .Select(entry => $"{entry.FullName} {entry.UnixFileMode} {(entry is FileInfo ? File.ReadAllText(entry.FullName) : "")}")
            .Order(StringComparer.Ordinal),
    ];

    private Task<LocalPod> OpenAsync(LocalProgram program, bool hasNamespaces = true)
    {
        if (hasNamespaces) Assert.Null(LocalPod.WhyOneAtATime(program));
        var settings = new PodSettings { Namespaces = hasNamespaces ? null : Namespaces.None("a test"), Notice = _notices.Enqueue };
        return LocalPod.OpenAsync(_shared.Cluster.Api, program, settings, _patience.Token);
    }

    private async Task<string[]> OutputAsync(LocalPod pod)
    {
        var lines = new ConcurrentQueue<string>();
        await pod.RunAsync(lines.Enqueue, _patience.Token);
        return [.. lines];
    }

    /// <summary>Writes the script to <c>op</c> in the project. The pod gets an <c>emptyDir</c> at each path of the volumes.</summary>
    private async Task<LocalProgram> InstallAsync(string volumes, string command, string script)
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
        var (words, variables) = (Words(command), new Dictionary<string, string>(StringComparer.Ordinal) { ["TOP"] = _top });
        return new LocalProgram(words[0], words[1..]) { Namespace = name, WorkingDirectory = Project, Environment = variables };
    }

    private string[] Words(string text) => text.Replace("TOP", _top, StringComparison.Ordinal).Split(' ');
}
