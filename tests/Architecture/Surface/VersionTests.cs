using System.Text.RegularExpressions;

namespace MiniKube.Architecture.Tests.Surface;

/// <summary>No version is left behind without a record, because the tests could not hold us to what it has offered.</summary>
public sealed partial class VersionTests
{
    private const string Advice = "record its last commit with: sudo tests/Releases/record COMMIT";

    /// <summary>The rows of <c>releases.txt</c>: a version, a commit, and the number of the sample of its stored data.</summary>
    private static readonly string[][] Releases =
        [.. File.ReadLines(PathOf("tests/Releases/releases.txt")).Where(line => !line.StartsWith('#')).Select(line => line.Split(' '))];

    private static readonly Version Current = Version.Parse(File.ReadAllText(PathOf("VERSION")));

    [Fact]
    public void The_version_is_the_last_recorded_one_or_follows_it()
    {
        var last = Releases.Max(release => Version.Parse(release[0]))!;
        Version[] allowed =
        [
            last,
            new(last.Major, last.Minor, last.Build + 1),
            new(last.Major, last.Minor + 1, 0),
            new(last.Major + 1, 0, 0),
        ];

        Assert.True(allowed.Contains(Current), $"VERSION is {Current}, but the version before it has no record; {Advice}");
    }

    [Fact]
    public void The_changelog_has_this_version_and_otherwise_only_recorded_ones()
    {
        var changelog = File.ReadAllText(PathOf("CHANGELOG.md"));
        var described = VersionHeading().Matches(changelog).Select(heading => heading.Groups[1].Value).ToList();
        var unrecorded = described.Except(Releases.Select(release => release[0])).Except([$"{Current}"]);

        Assert.True(described.Contains($"{Current}"), $"CHANGELOG.md needs the section \"## {Current}\"");
        LinkTests.AssertNone(unrecorded.Select(version => $"{version} has no record; {Advice}"));
    }

    [Fact]
    public void Every_recorded_release_has_a_sample_of_its_stored_data() => LinkTests.AssertNone(
        Releases.Select(release => $"tests/Integration/Formats/testdata/format-{release[2]}.tar.gz").Where(f => !File.Exists(PathOf(f))));

    /// <summary>The library references no other project, so it cannot use the constant.</summary>
    [Fact]
    public void The_probes_of_the_library_name_our_version_of_Kubernetes()
    {
        var minor = MinorConstant().Match(File.ReadAllText(PathOf("src/Machinery/Hosting/Release/KubernetesVersion.cs"))).Groups[1];
        var library = File.ReadAllText(PathOf("src/Testing/Library/Local/Readiness.cs"));

        Assert.Contains($"\"kube-probe/1.{minor}\"", library, StringComparison.Ordinal);
    }

    private static string PathOf(string file) => Path.Combine(Repository.Root, file);

    [GeneratedRegex(@"^## (\S+)$", RegexOptions.Multiline)]
    private static partial Regex VersionHeading();

    [GeneratedRegex(@"Minor = ""(\d+)""")]
    private static partial Regex MinorConstant();
}
