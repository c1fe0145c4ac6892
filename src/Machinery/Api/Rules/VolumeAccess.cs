namespace MiniKube.Machinery.Api.Rules;

/// <summary>The access modes of volumes and claims, as tables and descriptions show them.</summary>
public static class VolumeAccess
{
    private static readonly (string Mode, string Short)[] Modes =
        [("ReadWriteOnce", "RWO"), ("ReadOnlyMany", "ROX"), ("ReadWriteMany", "RWX"), ("ReadWriteOncePod", "RWOP")];

    public static string Abbreviate(IReadOnlyList<string>? modes) =>
        string.Join(',', Modes.Where(m => modes?.Contains(m.Mode) == true).Select(m => m.Short));
}
