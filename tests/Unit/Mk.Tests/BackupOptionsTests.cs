using System.CommandLine;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.StoreAccess;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;

namespace MiniKube.Mk.Tests;

public sealed class BackupOptionsTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-backup-options-").FullName);
    private readonly Dictionary<string, string> _variables = [];
    private readonly BackupOptions _options;

    public BackupOptionsTests() => _options = new BackupOptions { Variables = _variables.GetValueOrDefault };

    public void Dispose() => StateFolder.Delete(_paths);

    [Theory]
    [InlineData("--backup-url https://host/bucket", "must have the form s3://")]
    [InlineData("--backup-interval 5", "--backup-interval must be a duration")]
    [InlineData("--backup-interval 10ms", "at least a second")]
    [InlineData("--backup-endpoint https://host", "--backup-endpoint has no effect")]
    public void Bad_flags_are_refused_by_name(string flags, string error) => Assert.Contains(error,
        Assert.Throws<CommandException>(() => _options.Apply(Parse(flags), new())).Message, StringComparison.Ordinal);

    [Fact]
    public void Settings_that_are_not_given_stay() => Assert.Equal(new BackupSpec { Url = "s3://new/a", Interval = "5m" },
        _options.Apply(Parse("--backup-url=s3://new/a/ --backup-region=x"), new BackupSpec { Url = "s3://old", Interval = "5m" }));

    [Theory]
    [InlineData("[default]\r\naws_access_key_id = id\r\naws_secret_access_key = a=b\r\n[other]\r\naws_access_key_id = no\r\n")]
    [InlineData("# AWS_ACCESS_KEY_ID=no\nexport AWS_ACCESS_KEY_ID=id\nAWS_SECRET_ACCESS_KEY='a=b'")]
    public void Credentials_are_read_from_a_file(string text)
    {
        var file = Path.Combine(_paths.Root, "credentials");
        File.WriteAllText(file, text);
        var access = _options.Access(Parse($"--backup-credentials {file}"), _paths);
        Assert.Equal(("id", "a=b"), (access.AccessKeyId, access.SecretAccessKey));
    }

    [Fact]
    public void The_environment_replaces_the_credentials_of_the_cluster_only_if_a_bucket_is_named()
    {
        var named = Parse("--backup-url s3://bucket");
        Assert.Contains("--backup-credentials", Assert.Throws<CommandException>(() => _options.Access(named, _paths)).Message,
            StringComparison.Ordinal);
        _paths.CreateFolders();
        new BucketAccess { Endpoint = "https://own", AccessKeyId = "own", SecretAccessKey = "s", SessionToken = "t" }.Save(_paths);
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(BucketAccess.FileOf(_paths)));
        (_variables["AWS_ACCESS_KEY_ID"], _variables["AWS_SECRET_ACCESS_KEY"]) = ("other", "s");

        Assert.Equal("own", _options.Access(Parse(""), _paths).AccessKeyId);
        Assert.True(_options.Access(named, _paths) is { AccessKeyId: "other", SessionToken: null, Endpoint: "https://own" });
    }

    private ParseResult Parse(string flags)
    {
        var command = new Command("init");
        foreach (var option in _options.All) command.Options.Add(option);
        return command.Parse(flags);
    }
}
