<linker>
  <!-- FASTER serializes only objects this way, and the store gives it bytes. This keeps megabytes of XML code out of the executable. -->
  <assembly fullname="FASTER.core">
    <type fullname="FASTER.core.DataContractObjectSerializer`1">
      <method signature="System.Void .cctor()" body="stub" />
    </type>
  </assembly>
</linker>
