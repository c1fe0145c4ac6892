using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace MiniKube.Machinery.Hosting.Tls;

/// <summary>The certificates that came with a certificate, in its file or in a handshake, starting with its issuer. The platform passes
/// only the first one around. They are kept as long as that object, and are not verified. Thread-safe.</summary>
internal static class Intermediates
{
    private static readonly ConditionalWeakTable<X509Certificate2, X509Certificate2[]> Kept = [];

    public static X509Certificate2[] Of(X509Certificate2 certificate) => Kept.TryGetValue(certificate, out var others) ? others : [];

    public static void Keep(X509Certificate2 certificate, X509Certificate2[] others)
    {
        if (others.Length > 0) Kept.AddOrUpdate(certificate, others);
    }
}
