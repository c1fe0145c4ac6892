using Microsoft.Extensions.Logging;

namespace MiniKube.ControlPlane.Store.Integrity;

/// <summary>Log messages about comparing the members' data.</summary>
internal static partial class IntegrityLog
{
    [LoggerMessage(Level = LogLevel.Information, Message = "The keys at revision {Revision} are the same on {Count} other members")]
    public static partial void Same(ILogger log, long revision, int count);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not compare the keys at revision {Revision} with {Members}")]
    public static partial void NotCompared(ILogger log, long revision, string members);

    [LoggerMessage(Level = LogLevel.Error,
        Message = "The keys of {Members} at revision {Revision} differ from those of this member and most others")]
    public static partial void OtherDiffers(ILogger log, string members, long revision);

    [LoggerMessage(Level = LogLevel.Error,
        Message = "The keys of {Members} at revision {Revision} differ from this member's, and no majority shows which are right")]
    public static partial void Undecided(ILogger log, string members, long revision);

    [LoggerMessage(Level = LogLevel.Critical,
        Message = "The keys of member {Member} at revision {Revision} differ from the others': raising the CORRUPT alarm, which stops all writes")]
    public static partial void Corrupt(ILogger log, string member, long revision);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not compare the members' keys; trying again at the next interval")]
    public static partial void CheckFailed(ILogger log, Exception error);
}
