using System.Globalization;
using System.Text.RegularExpressions;

namespace MiniKube.Machinery.Formats;

/// <summary>Doubles as Go prints them: with the fewest digits that read back as the same number.</summary>
public static partial class DoubleText
{
    /// <summary>Reads what Go reads, including <c>Inf</c>, <c>1_000</c> and <c>0x1.8p4</c>. Null if the text is not a number.</summary>
    public static double? Parse(string text)
    {
        const NumberStyles Style = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;
        if (MisplacedUnderscore().IsMatch(text)) return null;
        text = text.Replace("_", "", StringComparison.Ordinal);
        if (double.TryParse(text, Style, CultureInfo.InvariantCulture, out var number)) return number;
        if (OtherForm().Match(text) is not { Success: true, Groups: var parts }) return null;
        var sign = text[0] == '-' ? -1 : 1;
        if (!parts["power"].Success) return sign * double.PositiveInfinity;
        var digits = (parts["whole"].Value + parts["fraction"].Value).TrimStart('0');
        var kept = Math.Min(digits.Length, 16);
        var power = double.Parse(parts["power"].ValueSpan, CultureInfo.InvariantCulture)
            + (4 * (digits.Length - kept - parts["fraction"].Length));
        return sign * Math.ScaleB(kept == 0 ? 0 : Convert.ToUInt64(digits[..kept], 16), (int)Math.Clamp(power, -2000, 2000));
    }

    /// <summary>With an exponent where the number is large or small: <c>1e+06</c>.</summary>
    public static string General(double value)
    {
        if (!double.IsFinite(value)) return double.IsNaN(value) ? "NaN" : value > 0 ? "+Inf" : "-Inf";
        var (sign, digits, exponent) = Split(value);
        if (exponent is >= -4 and < 6) return Plain(value);
        var fraction = digits.Length > 1 ? "." + digits[1..] : "";
        return $"{sign}{digits[0]}{fraction}e{(exponent < 0 ? '-' : '+')}{Math.Abs(exponent).ToString("00", CultureInfo.InvariantCulture)}";
    }

    /// <summary>Without an exponent.</summary>
    public static string Plain(double value)
    {
        if (!double.IsFinite(value)) return double.IsNaN(value) ? "NaN" : value > 0 ? "Infinity" : "-Infinity";
        var (sign, digits, exponent) = Split(value);
        if (exponent < 0) return $"{sign}0.{new string('0', -exponent - 1)}{digits}";
        var whole = exponent + 1;
        return digits.Length <= whole ? sign + digits.PadRight(whole, '0') : $"{sign}{digits[..whole]}.{digits[whole..]}";
    }

    /// <summary>The significant digits, and the power of ten of the first.</summary>
    private static (string Sign, string Digits, int Exponent) Split(double value)
    {
        var sign = double.IsNegative(value) ? "-" : "";
        if (value == 0) return (sign, "0", 0);
        var text = Math.Abs(value).ToString("R", CultureInfo.InvariantCulture);
        var e = text.IndexOf('E', StringComparison.Ordinal);
        var exponent = e < 0 ? 0 : int.Parse(text.AsSpan(e + 1), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture);
        var mantissa = e < 0 ? text : text[..e];
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        exponent += (point < 0 ? mantissa.Length : point) - 1;
        var digits = mantissa.Replace(".", "", StringComparison.Ordinal);
        var significant = digits.TrimStart('0');
        exponent -= digits.Length - significant.Length;
        significant = significant.TrimEnd('0');
        return (sign, significant, exponent);
    }

    [GeneratedRegex("(?<![0-9A-Fa-fXx])_|_(?![0-9A-Fa-f])|^[^Xx]*(_[Ee]|[Ee]_)")]
    private static partial Regex MisplacedUnderscore();

    [GeneratedRegex(@"^[+-]?(inf|0x(?!\.?p)(?>(?<whole>[0-9a-f]*)\.?(?<fraction>[0-9a-f]*))p(?<power>[+-]?[0-9]+))\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OtherForm();
}
