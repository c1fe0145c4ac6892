using MiniKube.Cli.Mk.Doctor;

namespace MiniKube.Mk.Tests;

/// <summary>Which backups in a shared folder the doctor counts.</summary>
public sealed class OwnBackupsTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-backups").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true, 1, "access denied")]
    [InlineData(false, 5, null)]
    public void A_cluster_that_runs_beside_this_one_proves_nothing_for_it(bool ranAtSameTime, int provenHour, string? uploadFailure)
    {
        Write(cluster: 1, hour: 1, uploadFailure: "\"access denied\"");
        Write(cluster: ulong.MaxValue, hour: 5, uploadFailure: "null");
        File.WriteAllText(Path.Combine(_folder, "damaged.db.json"), "{");
        var others = new OtherClusters([new(_folder, ulong.MaxValue, "the other", 1, At(5), ranAtSameTime)]);

        Assert.Equal(new OwnBackups(At(provenHour), uploadFailure), OwnBackups.Read(_folder, others));
    }

    private static DateTimeOffset At(int hour) => DateTimeOffset.UnixEpoch.AddHours(hour);

    private void Write(ulong cluster, int hour, string uploadFailure) => File.WriteAllText(Path.Combine(_folder, $"{hour}.db.json"), $$"""
        {"ClusterId": {{cluster}}, "TakenAt": "{{At(hour):O}}", "ProvenAt": "{{At(hour):O}}", "UploadFailure": {{uploadFailure}}}
        """);
}
