using System.Runtime.Versioning;

namespace MiniKube.Testing.Tests.Local;

[SupportedOSPlatform("linux")]
public sealed class VolumeInNamespacesTests(BareCluster shared) : LocalVolumeSuite(shared, hasNamespaces: true)
{
    private const string Vandal = """
        echo lost >"$TOP/ci/project/work"; echo new >"$TOP/ci/project/new"; chmod 0 "$TOP/ci/neighbour/notes"
        mv "$TOP/ci/neighbour" "$TOP/ci/moved"; rm -rf "$TOP"/ci/*/* "$TOP"/ci/* "$TOP"/*/ "$TOP"/*
        """;

    [Theory]
    [InlineData("rm -rf ./* ./..?*")]
    [InlineData("echo x >token; echo x >\"$KUBECONFIG\"")]
    [InlineData("rm token; mkdir token; chmod 0 token ..data/ .")]
    [InlineData("ln -sfn \"$TOP/ci/neighbour\" ..data")]
    public Task A_restart_gives_the_program_its_files_again(string damage) => AssertRestartRepairsAsync(damage);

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
        var script = $"cd /tmp && [ -e {Path.GetFileName(Top)} ]";
        await using var pod = await OpenAsync(new LocalProgram("sh", "-c", script) { Namespace = name, WorkingDirectory = "/" });

        Assert.Equal(["(exit code 1)"], await OutputAsync(pod));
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
}
