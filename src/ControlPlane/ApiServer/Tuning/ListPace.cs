namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Each send waits several times for a thread, behind all other requests of a busy server. So a list of many objects sends more
/// at once: up to 16 bytes for each, which is twice what its page in memory takes.</summary>
internal static class ListPace
{
    public static int PiecesPerSend(int objects) => Math.Clamp(objects / 4096, 1, 32);
}
