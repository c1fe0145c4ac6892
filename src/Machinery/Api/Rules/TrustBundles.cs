using System.Security.Cryptography;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules.ContainerInputs;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Machinery.Api.Rules;

/// <summary>The names and the content of ClusterTrustBundles.</summary>
public static class TrustBundles
{
    public const string CertificateLabel = "CERTIFICATE";

    /// <summary>The name of each bundle of a signer begins with this.</summary>
    public static string NamePrefix(string signer) => signer.Replace('/', ':') + ":";

    /// <param name="signer">Empty for a bundle without a signer.</param>
    /// <returns>Why the name is invalid, or null.</returns>
    public static string? CheckName(string name, string signer)
    {
        if (signer.Length == 0)
        {
            return name.Contains(':', StringComparison.Ordinal)
                ? "ClusterTrustBundle without signer name must not have \":\" in its name"
                : NameRules.Dns1123Subdomain(name);
        }

        var prefix = NamePrefix(signer);
        return name.StartsWith(prefix, StringComparison.Ordinal)
            ? NameRules.Dns1123Subdomain(name[prefix.Length..])
            : $"ClusterTrustBundle for signerName {signer} must be named with prefix {prefix}";
    }

    /// <summary>The content of a projection's file: each certificate of the selected bundles, once.</summary>
    /// <exception cref="VolumeException">No bundle is selected, and the projection is not optional.</exception>
    public static string Project(ClusterTrustBundleProjection source, IEnumerable<ClusterTrustBundle> bundles)
    {
        var selector = Selector.From(source.LabelSelector);
        var selected = bundles.Where(bundle => source.Name is { } name
            ? bundle.Name == name
            : bundle.Spec?.SignerName == source.SignerName && selector.Matches(bundle.Labels)).ToList();
        if (selected.Count == 0 && source.Optional != true)
        {
            throw new VolumeException(source.Name is null
                ? "combination of signerName and labelSelector matched zero ClusterTrustBundles"
                : $"while getting ClusterTrustBundle: clustertrustbundle.certificates.k8s.io \"{source.Name}\" not found");
        }

        var certificates = selected.SelectMany(bundle => Certificates(bundle.Spec?.TrustBundle));
        return string.Concat(certificates.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
    }

    /// <summary>Each certificate of a PEM text as a block of its own, without comments.</summary>
    public static IEnumerable<string> Certificates(string? pem) =>
        Blocks(pem).Select(block => PemEncoding.WriteString(CertificateLabel, block.Der) + "\n");

    /// <summary>The blocks of a PEM text. Text between them is skipped.</summary>
    public static List<(string Label, byte[] Der)> Blocks(ReadOnlySpan<char> pem)
    {
        // The search of .NET takes quadratic time, so it is given one block at a time.
        const string Begin = "-----BEGIN ";
        List<(string, byte[])> blocks = [];
        foreach (var range in pem.Split(Begin))
        {
            var block = pem[Math.Max(range.Start.Value - Begin.Length, 0)..range.End];
            if (PemEncoding.TryFind(block, out var fields))
            {
                blocks.Add((block[fields.Label].ToString(), Convert.FromBase64String(block[fields.Base64Data].ToString())));
            }
        }

        return blocks;
    }
}
