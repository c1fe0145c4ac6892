namespace MiniKube.Kubelet.Tests.Containers;

public sealed class EnvFileTests : IDisposable
{
    private const string Explanation = " (MiniKube's limit env-files: 32 files, 1 MiB and 10,000 lines)";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-env-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("# comment\n\n  B='x'\nA='1 $B \\n # 2' # comment\r\nA='later'", "1 $B \\n # 2")]
    [InlineData("B='two\nA=lines'\nA='one\ntwo'\n", "one\ntwo")]
    [InlineData("A=", "")]
    [InlineData("B='x'", null)]
    [InlineData(null, null)]
    public async Task A_variable_is_read_from_a_file_of_the_pod(string? text, string? expected)
    {
        if (text is not null) await File.WriteAllTextAsync(Path.Combine(_folder, "env"), text);
        var container = Samples.Container("main") with { Env = [new() { Name = "V", ValueFrom = new() { FileKeyRef = Key(true) } }] };
        var facts = new PodFacts([], [], new Dictionary<string, Quantity>()) { EmptyDirOf = _ => _folder };

        var variables = await new EnvironmentBuilder(null!)
            .BuildAsync(Samples.Pod(container), container, facts, new Dictionary<string, string>(), default);

        Assert.Equal(expected, variables.SingleOrDefault().Value);
    }

    [Theory]
    [InlineData("B='x'", 1, "environment variable key \"A\" not found in file \"env\"")]
    [InlineData("B='x'\nA=secret", 1, "couldn't parse env file \"env\": line 2 must have the form NAME='value'")]
    [InlineData("A='never closed", 1, "line 1 must have the form NAME='value'")]
    [InlineData("\n", 2_000_000, "can have at most 1048576 bytes" + Explanation)]
    [InlineData("\n", 10_001, "can have at most 10000 lines" + Explanation)]
    public void Problems_are_named(string text, int times, string problem)
    {
        File.WriteAllText(Path.Combine(_folder, "env"), string.Concat(Enumerable.Repeat(text, times)));
        Assert.EndsWith(problem, Refusal(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("/etc/os-release")]
    [InlineData("../../etc/os-release")]
    public void A_link_does_not_lead_out_of_the_volume(string target)
    {
        File.CreateSymbolicLink(Path.Combine(_folder, "env"), target);
        Assert.EndsWith("leads out of the folder", Refusal(), StringComparison.Ordinal);
    }

    private static FileKeySelector Key(bool optional) => new() { VolumeName = "v", Path = "env", Key = "A", Optional = optional };

    private string Refusal() => Assert.Throws<ContainerConfigException>(() => new EnvFiles(_ => _folder).ValueOf(Key(false))).Message;
}
