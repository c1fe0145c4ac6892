using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using MiniKube.ControlPlane.ApiServer.Printing;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using static MiniKube.ControlPlane.ApiServer.Printing.TableColumns;

namespace MiniKube.ControlPlane.ApiServer.Resources.Certificates;

internal static class ClusterTrustBundleResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ClusterTrustBundle>(),
        Gate = "ClusterTrustBundle",
        Strategy = new ClusterTrustBundleStrategy(),
        Printer = new ClusterTrustBundleTable(),
    };
}

/// <summary>A bundle has nothing but CA certificates, and is named after its signer.</summary>
internal sealed class ClusterTrustBundleStrategy : TypedStrategy<ClusterTrustBundle>
{
    private const int MaxBundleBytes = 1 << 20;
    private const string Omitted = "<value omitted>";

    private static readonly FieldPath Bundle = FieldPath.Of("spec", "trustBundle");

    public override bool AllowUnconditionalUpdate => false;

    public override IReadOnlyDictionary<string, Func<JsonElement, string>> SelectableFields { get; } = Selectable.Of("spec.signerName");

    /// <summary>The rest of the rule depends on the signer.</summary>
    public override string? CheckName(string name, bool prefix) => Names.PathSegment(name, prefix);

    protected override void Validate(RequestContext c, ClusterTrustBundle obj, FieldErrors errors)
    {
        CheckSigner(obj, errors);
        CheckBundle(obj.Spec?.TrustBundle ?? "", errors);
    }

    protected override void ValidateUpdate(RequestContext c, ClusterTrustBundle obj, ClusterTrustBundle old, FieldErrors errors)
    {
        CheckSigner(obj, errors);
        if (obj.Spec?.TrustBundle != old.Spec?.TrustBundle)
            CheckBundle(obj.Spec?.TrustBundle ?? "", errors);
        errors.Same(Spec.Child("signerName"), obj.Spec?.SignerName, old.Spec?.SignerName);
    }

    private static void CheckSigner(ClusterTrustBundle obj, FieldErrors errors)
    {
        string signer = obj.Spec?.SignerName ?? "";
        errors.IfSet(FieldPath.Of("metadata", "name"), obj.Name, name => TrustBundles.CheckName(name, signer));
        if (signer.Length > 0)
            SignerRules.Check(signer, Spec.Child("signerName"), errors);
    }

    private static void CheckBundle(string pem, FieldErrors errors)
    {
        if (Encoding.UTF8.GetByteCount(pem) > MaxBundleBytes)
        {
            errors.Add(FieldError.TooLong(Bundle, MaxBundleBytes));
            return;
        }

        var blocks = TrustBundles.Blocks(pem);
        int before = errors.Count;
        foreach (var (index, (label, der)) in blocks.Index())
        {
            if (ProblemOf(label, der) is { } problem)
                errors.Invalid(Bundle, Omitted, $"entry {index} {problem}");
        }

        if (errors.Count > before)
            return;
        if (blocks.Count == 0)
            errors.Invalid(Bundle, Omitted, "at least one trust anchor must be provided");

        var anchors = blocks.Index().GroupBy(block => Convert.ToBase64String(block.Item.Der), block => block.Index, StringComparer.Ordinal);
        foreach (var indices in anchors.Where(indices => indices.Count() > 1))
            errors.Invalid(Bundle, Omitted, $"duplicate trust anchor (indices [{string.Join(' ', indices)}])");
    }

    private static string? ProblemOf(string label, byte[] der)
    {
        if (label != TrustBundles.CertificateLabel)
            return $"has bad block type: {label}";
        try
        {
            using var certificate = X509CertificateLoader.LoadCertificate(der);
            bool isAuthority = certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(basic => basic.CertificateAuthority);
            return isAuthority ? null : "does not have the CA bit set";
        }
        catch (CryptographicException)
        {
            return "does not parse as X.509";
        }
    }
}

internal sealed class ClusterTrustBundleTable : TablePrinter<ClusterTrustBundle>
{
    public override IReadOnlyList<TableColumn> Columns { get; } = [Name, Text("SignerName", "The signer that the authorities belong to.")];

    protected override void Print(ClusterTrustBundle obj, TableCells cells)
    {
        cells.Add(obj.Name);
        cells.Add(OrNone(obj.Spec?.SignerName));
    }
}
